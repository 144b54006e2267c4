using System.Net;
using System.Text.RegularExpressions;
using AngleSharp;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Ganss.Xss;
using Markdig;

namespace OrleansMl.Console.Notebooks;

/// <summary>Reduces a notebook's HTML and Markdown to text, tables, links and embedded images. Nothing in the result runs or loads.</summary>
internal static partial class SafeHtml
{
    private const int MaxLength = 4 << 20;

    // The sanitizer is recursive, and a stack overflow would end the silo.
    private const int MaxDepth = 100;

    private const string AttachmentScheme = "attachment:";

    private static readonly string[] Tags = (
        "a abbr b blockquote br caption code dd del details div dl dt em figcaption figure h1 h2 h3 h4 h5 h6 hr i img ins "
        + "kbd li mark ol p pre s small span strong sub summary sup table tbody td tfoot th thead tr u ul"
    ).Split(' ');

    private static readonly string[] Attributes =
        "alt colspan height href rowspan src start title width".Split(' ');

    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder()
        .UsePipeTables()
        .UseEmphasisExtras(Markdig.Extensions.EmphasisExtras.EmphasisExtraOptions.Strikethrough)
        .UseAutoLinks()
        .UseMathematics()
        .Build();

    /// <summary>Renders Markdown.</summary>
    /// <param name="markdown">The source.</param>
    /// <param name="attachments">Returns the data URL of one of the cell's images by its name, or null.</param>
    public static string FromMarkdown(string markdown, Func<string, string?>? attachments = null)
    {
        try
        {
            return (
                markdown.Length > MaxLength
                    ? null
                    : FromHtml(Markdown.ToHtml(markdown, Pipeline), attachments)
            ) ?? Preformatted();
        }
        catch (ArgumentException)
        {
            // Markdig rejects deep nesting.
            return Preformatted();
        }

        string Preformatted() => $"<pre>{WebUtility.HtmlEncode(markdown)}</pre>";
    }

    /// <summary>Sanitizes HTML. Returns null if it is too large or too deep, or if nothing visible remains.</summary>
    public static string? FromHtml(string html, Func<string, string?>? attachments = null)
    {
        if (html.Length > MaxLength)
            return null;

        try
        {
            var sanitizer = CreateSanitizer(attachments);
            using var document = sanitizer.SanitizeDom(html);
            return
                document.Body is { } body
                && (
                    !string.IsNullOrWhiteSpace(body.TextContent)
                    || body.QuerySelector("img, hr") is not null
                )
                ? body.ChildNodes.ToHtml(sanitizer.OutputFormatter)
                : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private static HtmlSanitizer CreateSanitizer(Func<string, string?>? attachments)
    {
        var sanitizer = new HtmlSanitizer(
            new HtmlSanitizerOptions
            {
                AllowedTags = Tags.ToHashSet(StringComparer.OrdinalIgnoreCase),
                AllowedAttributes = Attributes.ToHashSet(StringComparer.OrdinalIgnoreCase),
                UriAttributes = new HashSet<string>(StringComparer.OrdinalIgnoreCase)
                {
                    "href",
                    "src",
                },
            }
        )
        {
            KeepChildNodes = true,
            HtmlParserFactory = CreateParser,
        };

        sanitizer.RemovingTag += (_, removal) =>
        {
            if (removal.Tag.LocalName is "script" or "style" or "svg" or "template" or "iframe")
                removal.Tag.TextContent = "";
        };
        sanitizer.FilterUrl += (_, url) =>
            url.SanitizedUrl = url.Tag.LocalName is "img"
                ? FilterImage(url.OriginalUrl, attachments)
                : FilterLink(url.OriginalUrl);
        sanitizer.PostProcessDom += (_, result) => Finish(result.Document);
        return sanitizer;
    }

    private static HtmlParser CreateParser()
    {
        IElement? previous = null;
        return new HtmlParser(
            new HtmlParserOptions
            {
                // An element has no parent yet when it is created, so the one before it is measured.
                OnCreated = (element, _) =>
                {
                    if (previous?.GetAncestors().Skip(MaxDepth).Any() is true)
                        throw new InvalidDataException("The HTML is nested too deeply.");
                    previous = element;
                },
            }
        );
    }

    private static string? FilterImage(string url, Func<string, string?>? attachments)
    {
        if (url.StartsWith(AttachmentScheme, StringComparison.Ordinal))
            return attachments?.Invoke(Uri.UnescapeDataString(url[AttachmentScheme.Length..]));
        return EmbeddedImage().IsMatch(url) ? url : null;
    }

    private static string? FilterLink(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var link)
        && link.Scheme is "http" or "https" or "mailto"
            ? link.AbsoluteUri
            : null;

    private static void Finish(IDocument document)
    {
        foreach (var image in document.QuerySelectorAll("img:not([src])"))
            image.Replace(
                document.CreateTextNode($"[external image not loaded: {image.GetAttribute("alt")}]")
            );
        foreach (var image in document.QuerySelectorAll("img:not([alt])"))
            image.SetAttribute("alt", "");
        foreach (var link in document.QuerySelectorAll("a[href]"))
            link.SetAttribute("rel", "noopener noreferrer nofollow");
    }

    [GeneratedRegex(@"^data:image/(png|jpeg|gif|webp|svg\+xml);base64,")]
    private static partial Regex EmbeddedImage();
}
