using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Console.Models.Playground;

/// <summary>The try-it form's fields, their texts, and what is wrong with them.</summary>
internal sealed class TryForm(IReadOnlyList<InputField> fields)
{
    /// <summary>The name of the one field of a model with too many inputs for a field each.</summary>
    public const string RowField = "row";

    /// <summary>Starts the name of an input's field, which keeps it apart from the form's own.</summary>
    public const string Prefix = "in.";

    private const int MaxFields = 200;

    public IReadOnlyList<InputField> Fields => fields;

    /// <summary>Whether the row is entered as one JSON object.</summary>
    public bool IsWide => fields.Count > MaxFields;

    /// <summary>The texts, by the names of the form's fields.</summary>
    public Dictionary<string, string> Texts { get; } = [];

    /// <summary>The problems that <see cref="Parse"/> found, by the same names.</summary>
    public Dictionary<string, string> Errors { get; } = [];

    /// <summary>The names of the uploaded files, by input.</summary>
    public Dictionary<string, string> FileNames { get; } = [];

    /// <summary>Whether the form has a field for a file.</summary>
    public bool HasUploads => !IsWide && fields.Any(each => each.Kind is FieldKind.ImageFile);

    /// <summary>Takes the files of a submitted form, after its texts.</summary>
    public async Task ReadFilesAsync(IFormFileCollection files, CancellationToken cancellationToken)
    {
        foreach (var each in fields.Where(each => each.Kind is FieldKind.ImageFile))
        {
            if (files[Prefix + each.Name] is not { Length: > 0 } file)
                continue;

            var content = new byte[file.Length];
            await using var stream = file.OpenReadStream();
            await stream.ReadExactlyAsync(content, cancellationToken);
            Texts[Prefix + each.Name] = Convert.ToBase64String(content);
            FileNames[each.Name] = file.FileName;
        }
    }

    /// <summary>Takes the texts of a submitted form or a link.</summary>
    public void Read(Func<string, string> submitted)
    {
        foreach (var name in IsWide ? [RowField] : fields.Select(each => Prefix + each.Name))
            Texts[name] = submitted(name);
    }

    /// <summary>Fills the form with an example from a dataset; null leaves it empty.</summary>
    public void Prefill(DatasetManifest? dataset)
    {
        if (!IsWide)
        {
            foreach (var each in fields)
                Texts[Prefix + each.Name] = ExampleValues.Of(each, dataset);
            return;
        }

        var row = new JsonObject();
        foreach (var each in fields)
            row[each.Name] = TryParse(each, ExampleValues.Of(each, dataset), out _);
        Texts[RowField] = row.ToJsonString(new() { WriteIndented = true });
    }

    /// <summary>Returns the row of the request; null if a field has a problem.</summary>
    public JsonObject? Parse()
    {
        if (IsWide)
            return ParseRow();

        var row = new JsonObject();
        foreach (var each in fields)
        {
            var value = TryParse(each, Texts[Prefix + each.Name], out var error);
            if (error is not null)
                Errors[Prefix + each.Name] = error;
            else if (value is not null || !each.IsLookedUp)
                row[each.Name] = value;
        }
        return Errors.Count == 0 ? row : null;
    }

    /// <summary>Returns the page's address with the texts as its query.</summary>
    public string ToAddress(string path) =>
        QueryHelpers.AddQueryString(
            $"{path}?predict=true",
            Texts
                .Where(text => text.Value.Length > 0)
                .Select(text => KeyValuePair.Create(text.Key, (string?)text.Value))
        );

    private static JsonNode? TryParse(InputField field, string text, out string? error)
    {
        try
        {
            error = null;
            return field.Parse(text);
        }
        catch (InvalidInputException invalid)
        {
            error = invalid.Message;
            return null;
        }
    }

    private JsonObject? ParseRow()
    {
        try
        {
            if (InputField.ParseJson(Texts[RowField]) is JsonObject row)
                return row;
            Errors[RowField] = "Expected a JSON object with a value for each input.";
        }
        catch (InvalidInputException invalid)
        {
            Errors[RowField] = invalid.Message;
        }
        return null;
    }
}
