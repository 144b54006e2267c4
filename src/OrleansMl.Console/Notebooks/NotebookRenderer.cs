using System.Net;
using System.Text;
using System.Text.Json;
using OrleansMl.Console.Layout;

namespace OrleansMl.Console.Notebooks;

/// <summary>Renders an executed notebook. User code wrote the file, so nothing about its content is assumed.</summary>
internal static class NotebookRenderer
{
    private const string Svg = "image/svg+xml";
    private static readonly string[] ImageTypes = ["image/png", "image/jpeg", "image/gif", Svg];

    /// <summary>Returns the cells, without those that only mark a failure.</summary>
    public static IReadOnlyList<RenderedCell> Render(JsonElement notebook)
    {
        var budget = new AttachmentBudget(notebook);
        return
        [
            .. Items(Find(notebook, "cells"))
                .Where(cell => !HasTag(cell, "papermill-error-cell-tag"))
                .Select(cell => RenderCell(cell, budget)),
        ];
    }

    private static RenderedCell RenderCell(JsonElement cell, AttachmentBudget budget)
    {
        var source = Text(Find(cell, "source"));
        switch (Text(Find(cell, "cell_type")))
        {
            case "markdown":
                return new RenderedCell(
                    null,
                    string.IsNullOrWhiteSpace(source)
                        ? []
                        : [RenderMarkdown(source, ReadAttachments(cell), budget)]
                );
            case not "code":
                return new RenderedCell(null, [Preformatted(source)]);
        }

        var record = Find(Find(cell, "metadata"), "papermill");
        return new RenderedCell(source, [.. Items(Find(cell, "outputs")).Select(RenderOutput)])
        {
            Count = (int?)Number(Find(cell, "execution_count")),
            Status = Text(Find(record, "status")),
            Seconds = Number(Find(record, "duration")),
            IsInjected = HasTag(cell, "injected-parameters"),
        };
    }

    private static string RenderMarkdown(
        string source,
        Dictionary<string, string> images,
        AttachmentBudget budget
    )
    {
        var omitted = budget.Omitted;
        var html = SafeHtml.FromMarkdown(source, name =>
            budget.Take(images.GetValueOrDefault(name))
        );
        return budget.Omitted == omitted
            ? html
            : html
                + "<p class=\"muted small\">Some images are not shown, because this notebook repeats its images too often. Download the notebook and open it in Jupyter.</p>";
    }

    private static string RenderOutput(JsonElement output) =>
        Text(Find(output, "output_type")) switch
        {
            "stream" => Preformatted(
                Text(Find(output, "text")),
                Text(Find(output, "name")) is "stderr" ? "stderr" : "stdout"
            ),
            "error" => Preformatted(
                string.Join('\n', Items(Find(output, "traceback")).Select(Text))
                    is { Length: > 0 } traceback
                    ? traceback
                    : $"{Text(Find(output, "ename"))}: {Text(Find(output, "evalue"))}",
                "traceback"
            ),
            _ => RenderData(Find(output, "data")),
        };

    /// <summary>Renders the richest representation that needs no script.</summary>
    private static string RenderData(JsonElement data)
    {
        var plain = Text(Find(data, "text/plain"));
        if (
            Text(Find(data, "text/html")) is { Length: > 0 } html
            && SafeHtml.FromHtml(html) is { } safe
        )
            return safe;
        if (ToDataUrl(data) is { } image)
            return $"<img src=\"{WebUtility.HtmlEncode(image)}\" alt=\"{WebUtility.HtmlEncode(plain)}\">";
        if (Text(Find(data, "text/markdown")) is { Length: > 0 } markdown)
            return SafeHtml.FromMarkdown(markdown);

        var hasRicherForm = Properties(data).Any(form => form.Name is not "text/plain");
        return (plain.Length > 0 ? Preformatted(plain) : "")
            + (
                hasRicherForm
                    ? "<p class=\"muted small\">Download the notebook and open it in Jupyter to see this output in full.</p>"
                    : ""
            );
    }

    // In an img element, an SVG file can neither run scripts nor load anything.
    private static string? ToDataUrl(JsonElement data)
    {
        foreach (var type in ImageTypes)
        {
            if (Text(Find(data, type)) is not { Length: > 0 } content)
                continue;

            var base64 =
                type is Svg
                    ? Convert.ToBase64String(Encoding.UTF8.GetBytes(content))
                    : content.ReplaceLineEndings("");
            return $"data:{type};base64,{base64}";
        }
        return null;
    }

    private static Dictionary<string, string> ReadAttachments(JsonElement cell)
    {
        var images = new Dictionary<string, string>();
        foreach (var attachment in Properties(Find(cell, "attachments")))
        {
            if (ToDataUrl(attachment.Value) is { } url)
                images[attachment.Name] = url;
        }
        return images;
    }

    private static string Preformatted(string text, string style = "stdout") =>
        $"<pre class=\"{style}\">{TerminalText.ToHtml(text)}</pre>";

    private static bool HasTag(JsonElement cell, string tag) =>
        Items(Find(Find(cell, "metadata"), "tags")).Any(other => Text(other) == tag);

    private static JsonElement Find(JsonElement parent, string name) =>
        parent.ValueKind is JsonValueKind.Object && parent.TryGetProperty(name, out var value)
            ? value
            : default;

    private static JsonElement[] Items(JsonElement list) =>
        list.ValueKind is JsonValueKind.Array ? [.. list.EnumerateArray()] : [];

    private static JsonProperty[] Properties(JsonElement mapping) =>
        mapping.ValueKind is JsonValueKind.Object ? [.. mapping.EnumerateObject()] : [];

    private static double? Number(JsonElement value) =>
        value.ValueKind is JsonValueKind.Number && value.GetDouble() is >= 0 and < int.MaxValue
            ? value.GetDouble()
            : null;

    /// <summary>Reads a string, or a list of lines.</summary>
    private static string Text(JsonElement value)
    {
        if (value.ValueKind is not JsonValueKind.String)
            return string.Concat(Items(value).Select(Text));

        try
        {
            return value.GetString()!;
        }
        catch (InvalidOperationException)
        {
            // Python strings may hold half of a surrogate pair.
            return value.GetRawText()[1..^1];
        }
    }
}
