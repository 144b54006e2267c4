using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;

namespace OrleansMl.Console.Tests.Sweep;

/// <summary>Checks a page's HTML as a browser would parse it.</summary>
internal static class PageMarkup
{
    /// <summary>An element has this attribute only if hostile text became markup.</summary>
    public const string InjectedAttribute = "x-hostile";

    private static readonly string[] AddressAttributes = ["href", "src", "action", "formaction"];

    public static IHtmlDocument Parse(string html) => new HtmlParser().ParseDocument(html);

    /// <summary>Checks whether a text is in the page's content or in an attribute, such as a field's value.</summary>
    public static bool Shows(this IHtmlDocument page, string text) =>
        page
            .All.SelectMany(element => element.Attributes, (_, attribute) => attribute.Value)
            .Prepend(page.Body!.TextContent)
            .Any(value => value.Contains(text, StringComparison.Ordinal));

    /// <summary>Returns the injected elements, inline scripts and styles, and the links that lead out of the proxy's path.</summary>
    public static IEnumerable<string> FindProblems(this IHtmlDocument page, Uri address)
    {
        var root = new Uri(address, page.QuerySelector("base")?.GetAttribute("href") ?? "");
        return from element in page.All
            from problem in element
                .Attributes.Select(attribute => ProblemOf(element, attribute, root))
                .Append(ProblemOf(element))
            where problem is not null
            select $"{problem}: {element.OuterHtml[..Math.Min(200, element.OuterHtml.Length)]}";
    }

    private static string? ProblemOf(IElement element) =>
        element.Matches("style, script:not([src], [type='application/json'])")
            ? "Inline code"
            : null;

    private static string? ProblemOf(IElement element, IAttr attribute, Uri root) =>
        attribute.Name switch
        {
            InjectedAttribute => "A user's text became markup",
            "style" or ['o', 'n', ..] => "Inline code",
            var name when AddressAttributes.Contains(name) => ProblemOf(
                element,
                attribute.Value,
                root
            ),
            _ => null,
        };

    private static string? ProblemOf(IElement element, string link, Uri root)
    {
        if (element.LocalName is "a" or "form" && link is [] or ['#' or '?', ..])
            return "The address resolves against <base>, not against the page";
        if (!Uri.TryCreate(root, link, out var target))
            return "Invalid address";
        if (target.Scheme == "data" && element.LocalName is "img" or "image")
            return null;
        if (target.Scheme is not ("http" or "https"))
            return $"An address has the scheme {target.Scheme}";
        if (target.Authority != root.Authority)
            return element.LocalName == "a" ? null : "A resource comes from another server";

        return target.AbsolutePath.StartsWith($"{SweepSite.PathBase}/", StringComparison.Ordinal)
            ? null
            : "The address leaves the proxy's path";
    }
}
