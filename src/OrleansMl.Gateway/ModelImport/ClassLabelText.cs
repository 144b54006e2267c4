using System.Globalization;
using System.Text.Json;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Reads the names of a model's classes or columns: one a line, or as JSON, a list or numbers with their names.</summary>
internal static class ClassLabelText
{
    /// <summary>Reads the labels verbatim, ordered by class index.</summary>
    /// <exception cref="RequestException">The bytes are not text, or the JSON is invalid or omits a class.</exception>
    public static IReadOnlyList<string> Read(ReadOnlySpan<byte> bytes, string part = "labels")
    {
        var text = DocumentText.Read(bytes, $"part '{part}'");
        var start = text.AsSpan().TrimStart();
        if (start.StartsWith("[\"") || start.StartsWith("{") || IsList(start))
            return ReadJson(text, part);
        var lines = text.Split('\n').Select(line => line.TrimEnd('\r')).ToList();
        while (lines is [.., ""])
            lines.RemoveAt(lines.Count - 1);
        return lines;
    }

    private static bool IsList(ReadOnlySpan<char> text) =>
        text.StartsWith("[") && text.TrimEnd().EndsWith("]") && text.Contains('"');

    private static string[] ReadJson(string text, string part)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            if (document.RootElement.ValueKind == JsonValueKind.Array)
                return [.. document.RootElement.EnumerateArray().Select(item => item.ToString())];
            // As in the configuration of a Hugging Face model, id2label.
            var labels = new string[document.RootElement.GetPropertyCount()];
            foreach (var property in document.RootElement.EnumerateObject())
            {
                if (
                    !int.TryParse(property.Name, CultureInfo.InvariantCulture, out var index)
                    || index < 0
                    || index >= labels.Length
                    || labels[index] is not null
                )
                    throw RequestException.Invalid(
                        $"{part}: expected a JSON object whose keys are the class numbers 0 to {labels.Length - 1}, got the key '{property.Name}'. Each number must occur exactly once."
                    );
                labels[index] = property.Value.ToString();
            }
            return labels;
        }
        catch (JsonException error)
        {
            throw RequestException.Invalid(
                $"{part}: expected one name per line, or a JSON list of strings: {error.Message}"
            );
        }
    }
}
