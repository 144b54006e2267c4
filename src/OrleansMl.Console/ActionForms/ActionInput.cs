using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using OrleansMl.Console.Layout;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Console.ActionForms;

/// <summary>The values of an action's form.</summary>
public sealed class ActionInput
{
    /// <summary>The name of the hidden field that holds <see cref="Nonce"/>.</summary>
    internal const string NonceField = "nonce";

    private const int IdLength = 12;

    private readonly HttpContext _context;
    private readonly Dictionary<string, (FormField Field, string Value)> _values;

    private ActionInput(
        HttpContext context,
        ActionForm form,
        string nonce,
        Func<FormField, string> read
    )
    {
        _context = context;
        Form = form;
        Nonce = nonce;
        _values = form.Fields.ToDictionary(
            field => field.Name,
            field => (field, read(field).ReplaceLineEndings("\n")),
            StringComparer.Ordinal
        );
    }

    internal ActionForm Form { get; }

    /// <summary>A random value that the page keeps until the action succeeds.</summary>
    internal string Nonce { get; }

    /// <summary>
    /// Identifies these values on this page, so that a form that is sent twice acts once, and a confirmation covers only what was
    /// reviewed. It may be stored: the nonce is not, so it reveals no value.
    /// </summary>
    internal string Id =>
        Derivations.HashOf([Nonce, .. Form.Fields.Select(each => this[each.Name])])[..IdLength];

    /// <summary>The first required field that is empty; null if there is none.</summary>
    internal FormField? Missing =>
        Form.Fields.FirstOrDefault(each => each.IsRequired && Text(each.Name) is null);

    /// <summary>A field's value as it was typed.</summary>
    internal string this[string name] => _values[name].Value;

    /// <summary>Returns the values with which a form opens.</summary>
    internal static ActionInput Initial(HttpContext context, ActionForm form) =>
        new(context, form, Guid.NewGuid().ToString("N"), field =>
            (
                field.Kind is FormFieldKind.Seen
                    ? null
                    : context.Request.Query[field.Name].LastOrDefault()
            )
            ?? field.Default
            ?? (field.Choices is [var first, ..] ? first.Value : "")
        );

    /// <summary>Returns the values that were sent.</summary>
    internal static ActionInput Submitted(
        HttpContext context,
        ActionForm form,
        Func<string, StringValues> read
    ) =>
        new(context, form, CommandIds.Take(read(NonceField)), field => read(field.Name).ToString());

    /// <summary>Returns a value without surrounding white space; null if it is empty.</summary>
    internal string? Text(string name) => this[name].Trim() is { Length: > 0 } text ? text : null;

    internal bool Flag(string name) => this[name] == "true";

    /// <summary>Returns the items of a list, without empty ones.</summary>
    internal string[] Items(string name, char separator = '\n') =>
        this[name]
            .Split(
                separator,
                StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries
            );

    internal double? Number(string name) => Text(name) is { } text ? ParseNumber(name, text) : null;

    /// <summary>Returns a comma-separated list of numbers, each of which may end with a percent sign.</summary>
    internal double[] Percentages(string name) =>
        Array.ConvertAll(Items(name, ','), text => ParseNumber(name, text.TrimEnd('%')));

    internal int? Integer(string name) =>
        Number(name) switch
        {
            null => null,
            { } number when double.IsInteger(number) && Math.Abs(number) <= int.MaxValue =>
                (int)number,
            _ => throw Invalid(name, "an integer", this[name]),
        };

    /// <summary>Returns the number in a <see cref="FormFieldKind.Seen"/> field.</summary>
    internal int Seen(string name) => Integer(name) ?? throw Invalid(name, "an integer", "");

    /// <summary>Returns the chosen value of a list whose values name the members of an enum.</summary>
    internal T Choice<T>(string name)
        where T : struct, Enum =>
        _values[name].Field.Choices.Any(choice => choice.Value == this[name])
            ? Enum.Parse<T>(this[name], ignoreCase: true)
            : throw Invalid(name, "one of the list's entries", this[name]);

    /// <summary>Sends the browser to a page, given by its address below the console's root.</summary>
    internal void Redirect(string path) =>
        Page.SeeOther(_context, $"{ConsoleEndpoints.Root}/{path}");

    private double ParseNumber(string name, string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && double.IsFinite(number)
            ? number
            : throw Invalid(name, "a number", text);

    private RequestException Invalid(string name, string expected, string text) =>
        RequestException.Invalid(
            $"{_values[name].Field.Label}: expected {expected}, got '{text}'."
        );
}
