namespace OrleansMl.Core.Security;

/// <summary>Web pages by their origin, as options name them.</summary>
public static class WebOrigin
{
    /// <summary>Any page.</summary>
    public const string Any = "*";

    /// <summary>What an option expects.</summary>
    public const string Expected =
        $"{Any}, or an origin (scheme, host and port) such as https://app.example.org";

    /// <summary>Whether it is <see cref="Any"/> or an origin as browsers send it: without a path.</summary>
    public static bool IsValid(string text) =>
        text == Any
        || Uri.TryCreate(text, UriKind.Absolute, out var page)
            && (page.Scheme == Uri.UriSchemeHttps || page.Scheme == Uri.UriSchemeHttp)
            && page.GetLeftPart(UriPartial.Authority) == text;
}
