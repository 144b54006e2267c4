namespace OrleansMl.Core.Security;

/// <summary>Validates web origins in options.</summary>
public static class WebOrigin
{
    /// <summary>Matches any origin.</summary>
    public const string Any = "*";

    /// <summary>The description of valid values in error messages.</summary>
    public const string Expected =
        $"{Any}, or an origin (scheme, host and port) such as https://app.example.org";

    /// <summary>Checks for <see cref="Any"/> or an origin as browsers send it, without a path.</summary>
    public static bool IsValid(string text) =>
        text == Any
        || Uri.TryCreate(text, UriKind.Absolute, out var page)
            && (page.Scheme == Uri.UriSchemeHttps || page.Scheme == Uri.UriSchemeHttp)
            && page.GetLeftPart(UriPartial.Authority) == text;
}
