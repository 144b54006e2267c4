using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Parsing;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving;

/// <summary>Reads a request whose whole body is one image file or one text.</summary>
internal static partial class MediaBody
{
    public const string ImageType = "image/*";
    public const string TextType = "text/plain";

    private const int SniffedLength = 256;

    [GeneratedRegex(
        """^\s*\{.*"(?:instances|inputs)"\s*:\s*\[""",
        RegexOptions.Singleline | RegexOptions.NonBacktracking
    )]
    private static partial Regex JsonRequest { get; }

    /// <summary>Checks whether a content type announces such a body.</summary>
    public static bool IsAnnounced(string? contentType) =>
        IsText(contentType)
        || contentType?.StartsWith("image/", StringComparison.OrdinalIgnoreCase) == true;

    /// <summary>Checks whether a body is an image or a text. An image needs no content type, because <c>curl --data-binary</c> names none.</summary>
    public static bool Matches(string? contentType, ReadOnlySpan<byte> body) =>
        string.IsNullOrEmpty(contentType)
            ? (ImageFormats.Detect(body) ?? ImageFormats.DetectUnsupported(body)) is not null
            : IsAnnounced(contentType);

    /// <summary>Returns the body as one row of each input. Several inputs may read the model's only column.</summary>
    /// <exception cref="RequestException">The model does not take such a body: 415.</exception>
    /// <exception cref="InvalidInputException">The text is not valid UTF-8.</exception>
    public static IReadOnlyList<InferenceTensor> Read(
        string? contentType,
        ReadOnlyMemory<byte> body,
        ModelSignature signature
    )
    {
        var isText = IsText(contentType);
        var inputs = signature.Inputs.Where(input => !input.Optional).ToList();
        List<string> columns = [.. inputs.Select(input => input.Column ?? input.Name).Distinct()];
        if (columns.Count != 1 || !inputs.TrueForAll(input => Accepts(input, isText)))
            throw RequestException.UnsupportedMediaType(
                contentType ?? ImageType,
                $"application/json. Such a body requires a model whose only input is {(isText ? "text" : "an image file")}, but this model takes {ImportedColumns.Quote(columns)}"
            );

        var data = TensorValues.OfBytes([(isText ? ReadText(contentType, body) : body).ToArray()]);
        return inputs.ConvertAll(input => new InferenceTensor
        {
            Name = input.Name,
            Datatype = input.Datatype,
            Shape = [.. input.Shape.Select(_ => 1L)],
            Data = data,
        });
    }

    private static bool IsText(string? contentType) =>
        contentType?.StartsWith(TextType, StringComparison.OrdinalIgnoreCase) == true;

    private static bool Accepts(TensorSignature input, bool isText) =>
        isText
            ? input
                is {
                    Datatype: TensorDatatypes.Bytes,
                    Kind: null or ColumnKind.Text,
                    Values.Count: 0
                }
            : input.Kind is ColumnKind.ImageFile;

    private static ReadOnlyMemory<byte> ReadText(string? contentType, ReadOnlyMemory<byte> body)
    {
        if (
            !MediaTypeHeaderValue.TryParse(contentType, out var type)
            || HeaderUtilities.RemoveQuotes(type.Charset).Value?.ToUpperInvariant()
                is not (null or "UTF-8" or "UTF8" or "US-ASCII")
        )
            throw RequestException.UnsupportedMediaType(contentType, $"{TextType}; charset=utf-8");

        var text = StrictText.Decode(body.Span, "The body");

        // JavaScript's fetch and .NET's StringContent label JSON as plain text by default.
        return JsonRequest.IsMatch(text.AsSpan(0, Math.Min(text.Length, SniffedLength)))
            ? throw RequestException.UnsupportedMediaType(
                contentType,
                "application/json, because the body is a JSON request"
            )
            : Encoding.UTF8.GetBytes(text);
    }
}
