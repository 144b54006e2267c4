using System.Globalization;
using System.Numerics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Code;

/// <summary>Collects parameters from a command line, and gives them the types that Papermill would. A later value replaces an earlier one.</summary>
public sealed partial class NotebookParameters
{
    private readonly OrderedDictionary<string, DocumentNode> _values = [];

    /// <summary>Adds a value that is a string whatever it looks like.</summary>
    public void AddString(string name, string value) => _values[name] = Quoted(value);

    /// <summary>Adds <c>True</c>, <c>False</c>, <c>None</c> or a number as Python reads them, or else a string.</summary>
    /// <exception cref="InvalidInputException">The value is NaN or infinite.</exception>
    public void AddInferred(string name, string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        if (NotFinite().IsMatch(value.Trim()))
            throw new InvalidInputException(
                $"{name}: expected a finite number, got '{value}'. Pass the value as a string with the option -r, then convert the string with float() in the notebook."
            );

        _values[name] = value switch
        {
            "True" or "False" => Plain(value),
            "None" => Plain("null"),
            _ => ReadNumber(value.Trim()) ?? Quoted(value),
        };
    }

    /// <summary>Adds the entries of a YAML mapping.</summary>
    /// <param name="yaml">The mapping.</param>
    /// <param name="source">Where it came from, for errors.</param>
    /// <exception cref="InvalidInputException">The text is not a YAML mapping.</exception>
    public void AddYaml(string yaml, string source)
    {
        if (string.IsNullOrWhiteSpace(yaml))
            return;

        var reading = new DocumentParseContext(new DocumentLimits());
        var root = DocumentReader.Read(yaml, reading.Limits, reading);
        if (root is not (null or MappingNode))
            reading.Report(
                root,
                "",
                $"expected a mapping such as 'day: 2026-12-01', got {root.Kind}."
            );
        if (reading.Failed)
            throw DocumentError.ToException(source, reading.Errors());

        foreach (var (name, value) in ((MappingNode)FromYaml11(root!)).Entries)
            _values[name.Text] = value;
    }

    /// <summary>Returns the parameters.</summary>
    /// <exception cref="InvalidInputException">A value is NaN or infinite, which JSON cannot hold.</exception>
    public JsonObject ToJson()
    {
        var reading = new DocumentParseContext(new DocumentLimits());
        var mapping = new MappingNode(
            1,
            1,
            [.. _values.Select(entry => KeyValuePair.Create(Quoted(entry.Key), entry.Value))]
        );
        var parameters = (JsonObject)new ParametersRule().Read(mapping, "parameters", reading)!;
        return reading.Failed
            ? throw DocumentError.ToException("parameters", reading.Errors())
            : parameters;
    }

    private static ScalarNode? ReadNumber(string text)
    {
        if (!PythonNumber().IsMatch(text))
            return null;

        var digits = text.Replace("_", "", StringComparison.Ordinal);
        if (
            BigInteger.TryParse(
                digits,
                NumberStyles.AllowLeadingSign,
                CultureInfo.InvariantCulture,
                out var integer
            )
        )
            return Plain(integer.ToString(CultureInfo.InvariantCulture));

        return Plain(digits);
    }

    /// <summary>Papermill reads YAML 1.1. Left as strings, its <c>no</c> and <c>off</c> would be true in Python.</summary>
    private static DocumentNode FromYaml11(DocumentNode node) =>
        node switch
        {
            MappingNode mapping => mapping with
            {
                Entries =
                [
                    .. mapping.Entries.Select(entry =>
                        KeyValuePair.Create(entry.Key, FromYaml11(entry.Value))
                    ),
                ],
            },
            SequenceNode list => list with { Items = [.. list.Items.Select(FromYaml11)] },
            ScalarNode { Quoted: false, Text: var text } => text switch
            {
                "yes" or "Yes" or "YES" or "on" or "On" or "ON" => Plain("true"),
                "no" or "No" or "NO" or "off" or "Off" or "OFF" => Plain("false"),
                "" => Plain("null"),
                _ when text.Contains('_', StringComparison.Ordinal) => ReadNumber(text) ?? node,
                _ => node,
            },
            _ => node,
        };

    private static ScalarNode Plain(string text) => new(1, 1, text, Quoted: false);

    private static ScalarNode Quoted(string text) => new(1, 1, text, Quoted: true);

    [GeneratedRegex(
        @"^[+-]?(inf|infinity|nan)\z",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture
    )]
    private static partial Regex NotFinite();

    [GeneratedRegex(
        @"^[+-]?([0-9]+(_[0-9]+)*(\.([0-9]+(_[0-9]+)*)?)?|\.[0-9]+(_[0-9]+)*)([eE][+-]?[0-9]+(_[0-9]+)*)?\z",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex PythonNumber();
}
