using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Console.Models.Playground;

/// <summary>One field of the try-it form.</summary>
/// <param name="Input">The input that it fills.</param>
/// <param name="IsKey">Whether features are looked up by its value.</param>
public sealed record InputField(TensorSignature Input, FieldKind Kind, bool IsKey)
{
    private const int MaxShown = 40;

    /// <summary>The name in a request, which is that of the training column.</summary>
    public string Name => Input.Column ?? Input.Name;

    /// <summary>Whether a feature view supplies the value if the field is empty.</summary>
    public bool IsLookedUp => Input.Feature is not null;

    /// <summary>Whether the field holds JSON.</summary>
    public bool IsJson => Kind is FieldKind.Tensor or FieldKind.Image;

    /// <summary>Whether the field must have a value.</summary>
    public bool IsRequired =>
        !IsLookedUp && (IsJson || (!Input.AllowsMissing && Kind is not FieldKind.Text));

    /// <summary>The dimensions of one row; −1 is any size.</summary>
    public IReadOnlyList<long> Shape => [.. Input.Shape.Skip(1)];

    /// <summary>For an image: whether the channels come before the height and width.</summary>
    public bool IsChannelsFirst => Input.Kind is null && Shape is [1 or 3, > 4, > 4];

    /// <summary>Returns the fields for what callers may send, one per column.</summary>
    public static IReadOnlyList<InputField> Of(ModelSignature signature)
    {
        var inputs = PackedInputs.Expand(signature).Inputs;
        var keys = inputs.SelectMany(input => input.Feature?.Keys ?? []).ToHashSet();
        return
        [
            .. inputs
                .TakeWhile(input => !input.Optional)
                .Select(input => new InputField(
                    input,
                    KindOf(input),
                    keys.Contains(input.Column ?? input.Name)
                ))
                .DistinctBy(each => each.Name),
        ];
    }

    /// <summary>Converts the text of the field to the value in a request; null is a missing value.</summary>
    /// <exception cref="InvalidInputException">The text is not a value of the field.</exception>
    public JsonNode? Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var isEmpty = Kind is FieldKind.Text or FieldKind.Category
            ? text.Length == 0
            : string.IsNullOrWhiteSpace(text);
        if (isEmpty && IsRequired)
            throw new InvalidInputException(
                Kind is FieldKind.ImageFile
                    ? "Choose a JPEG, PNG or WebP file."
                    : "Enter a value: this input cannot be missing."
            );
        if (isEmpty)
            return Input.AllowsMissing || IsLookedUp ? null : JsonValue.Create("");

        return Kind switch
        {
            FieldKind.Text => JsonValue.Create(
                text.Replace("\r\n", "\n", StringComparison.Ordinal)
            ),
            FieldKind.Category when Input.Datatype == "BYTES" => JsonValue.Create(
                FindCategory(text)
            ),
            FieldKind.Boolean => bool.TryParse(text, out var flag)
                ? JsonValue.Create(flag)
                : throw Invalid("true or false", text),
            FieldKind.Date => DatasetDates.TryParse(text.Trim().Replace('T', ' '), out var moment)
                ? JsonValue.Create(DatasetDates.Format(moment))
                : throw Invalid("a date such as 2025-03-31 or 2025-03-31 14:05", text),
            FieldKind.Tensor or FieldKind.Image => ParseJson(text),
            FieldKind.ImageFile => JsonValue.Create(text),
            _ => ParseNumber(text),
        };
    }

    private static FieldKind KindOf(TensorSignature input)
    {
        if (input.Kind is ColumnKind.ImageFile)
            return FieldKind.ImageFile;

        long[] row = [.. input.Shape.Skip(1)];
        var isImage =
            input.Datatype is "UINT8" or "FP32"
            && row is [> 4, > 4, 1 or 3 or 4] or [1 or 3, > 4, > 4];
        if (input.Kind is ColumnKind.Image ? row is [> 0, > 0, 1 or 3 or 4] : isImage)
            return FieldKind.Image;
        if (input.AnyRank || input.Kind is ColumnKind.Vector || row.Any(size => size != 1))
            return FieldKind.Tensor;

        return input switch
        {
            { Datatype: "BOOL" } or { Kind: ColumnKind.Boolean, Datatype: not "BYTES" } =>
                FieldKind.Boolean,
            { Kind: ColumnKind.Date } => FieldKind.Date,
            // A list of categories would show everyone's address.
            { Values.Count: > 0 }
                when !PersonalValues.AreIn(input.Column ?? input.Name, input.Values) =>
                FieldKind.Category,
            { Datatype: "BYTES" } => FieldKind.Text,
            _ when input.Datatype.Contains("INT", StringComparison.Ordinal) => FieldKind.Integral,
            _ => FieldKind.Number,
        };
    }

    // A browser sends every line break as CR LF, whatever the category has.
    private string FindCategory(string text) =>
        Input.Values.FirstOrDefault(value => value == text)
        ?? Input.Values.FirstOrDefault(value => value.ReplaceLineEndings("\r\n") == text)
        ?? text;

    private JsonValue ParseNumber(string text)
    {
        if (
            long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var integer)
        )
            return JsonValue.Create(integer);
        if (Kind is FieldKind.Integral)
            throw Invalid("an integer", text);

        return
            double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            && double.IsFinite(number)
            ? JsonValue.Create(number)
            : throw Invalid("a number such as 41.5", text);
    }

    /// <exception cref="InvalidInputException">The text is not JSON.</exception>
    internal static JsonNode? ParseJson(string text)
    {
        try
        {
            var node = JsonNode.Parse(
                text,
                documentOptions: new() { MaxDepth = 16, AllowDuplicateProperties = false }
            );

            // Strings are decoded lazily, and half a surrogate pair fails only then.
            _ = node?.ToJsonString();
            return node;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw Invalid("valid JSON", text);
        }
    }

    private static InvalidInputException Invalid(string expected, string text) =>
        new(
            $"Expected {expected}, got '{(text.Length > MaxShown ? $"{text[..MaxShown]}…" : text)}'."
        );
}
