using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace OrleansMl.Console.Layout;

/// <summary>Builds links to other states of the current page. They include a proxy's path.</summary>
internal static class PageAddress
{
    /// <summary>Returns the page's address without its query.</summary>
    public static string Path(HttpContext context) =>
        (context.Request.PathBase + context.Request.Path).ToUriComponent();

    /// <summary>
    /// Returns the page's address with some query parameters replaced; a null or empty value removes one. <c>offset</c> is removed
    /// unless it is among the changes, because another order or filter starts at the first page.
    /// </summary>
    public static string With(HttpContext context, params (string Name, string? Value)[] changes)
    {
        var kept = context.Request.Query.Where(parameter =>
            parameter.Key != "offset" && changes.All(change => change.Name != parameter.Key)
        );
        var added = changes
            .Where(change => !string.IsNullOrEmpty(change.Value))
            .Select(change => KeyValuePair.Create(change.Name, change.Value));
        return QueryHelpers.AddQueryString(QueryHelpers.AddQueryString(Path(context), kept), added);
    }
}
