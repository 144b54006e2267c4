using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Core.Documents;

/// <summary>Parses YAML or JSON documents against the keys that a type declares.</summary>
internal static class Document
{
    /// <summary>Parses a document and builds its result. On failure, returns false with all errors in document order.</summary>
    /// <param name="make">Builds the result and reports errors that per-key validation cannot detect.</param>
    public static bool TryRead<TDocument, TResult>(
        string text,
        DocumentLimits limits,
        Func<TDocument, DocumentParseContext, TResult?> make,
        [NotNullWhen(true)] out TResult? result,
        out IReadOnlyList<DocumentError> errors
    )
        where TDocument : class
        where TResult : class
    {
        ArgumentNullException.ThrowIfNull(text);
        var rule = Declarations.Of(typeof(TDocument));
        var required = rule.Common.Where(key => key.Required).Select(key => key.Name);
        var reading = new DocumentParseContext(limits)
        {
            Expected = $"a mapping with {string.Join(", ", required)}",
        };
        result =
            DocumentReader.Read(text, limits, reading) is { } root
            && rule.Read(root, "", reading) is TDocument document
                ? make(document, reading)
                : null;
        errors = reading.Errors();
        if (reading.Failed)
            result = null;
        return result is not null;
    }
}
