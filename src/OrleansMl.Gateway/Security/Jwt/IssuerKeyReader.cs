using System.Text.Json;
using Microsoft.IdentityModel.Tokens;

namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>Reads an issuer's keys from configured addresses only, never from one in a token. Follows no redirects and limits responses to one megabyte.</summary>
internal sealed class IssuerKeyReader : IDisposable
{
    private const int MaxBytes = 1 << 20;
    private const int MaxKeys = 100;
    private const int MinRsaBits = 2048;
    private readonly HttpClient _http;

    public IssuerKeyReader(TimeSpan timeout) =>
        _http = new HttpClient(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            }
        )
        {
            Timeout = timeout,
            MaxResponseContentBufferSize = MaxBytes,
        };

    /// <summary>Reads the key set as text.</summary>
    /// <exception cref="InvalidDataException">The content is invalid; the message gives details.</exception>
    /// <exception cref="HttpRequestException">The request to the issuer failed.</exception>
    /// <exception cref="IOException">The file can't be read.</exception>
    public async Task<string> ReadAsync(
        JwtIssuerOptions issuer,
        CancellationToken cancellationToken
    )
    {
        if (issuer.KeysFile is { Length: > 0 } file)
        {
            var info = new FileInfo(file);
            return info.Length <= MaxBytes
                ? await File.ReadAllTextAsync(file, cancellationToken)
                : throw new InvalidDataException(
                    $"'{file}' is {info.Length} bytes; the maximum is {MaxBytes}."
                );
        }
        var discovery = $"{issuer.Authority!.TrimEnd('/')}/.well-known/openid-configuration";
        using var document = Parse(await _http.GetStringAsync(discovery, cancellationToken));
        var named = Text(document.RootElement, "issuer");
        if (named != issuer.IssuerName)
            throw new InvalidDataException(
                $"The discovery document {discovery} specifies the issuer '{named}', but the configured issuer is '{issuer.IssuerName}'."
            );
        var address = Text(document.RootElement, "jwks_uri");
        if (!JwtIssuerOptions.IsTrusted(address))
            throw new InvalidDataException(
                $"The discovery document {discovery} sets jwks_uri to '{address}'. Expected an https address; http is allowed only for loopback addresses."
            );
        if (!IsLoopback(issuer.Authority) && IsLoopback(address))
            throw new InvalidDataException(
                $"The discovery document {discovery} sets jwks_uri to the loopback address '{address}'. A remote identity provider cannot use a loopback address."
            );
        return await _http.GetStringAsync(address, cancellationToken);
    }

    /// <summary>Parses a key set and returns its usable keys.</summary>
    /// <exception cref="InvalidDataException">The text is not a key set or has no usable key.</exception>
    public static IReadOnlyList<JsonWebKey> Read(string text)
    {
        JsonWebKeySet set;
        try
        {
            set = new JsonWebKeySet(text) { SkipUnresolvedJsonWebKeys = true };
        }
        catch (Exception error) when (error is ArgumentException or JsonException)
        {
            throw new InvalidDataException(
                $"The issuer's keys are not a valid JSON Web Key Set: {error.Message}",
                error
            );
        }
        var keys = set.Keys.Take(MaxKeys).Where(IsUsable).ToList();
        return keys.Count > 0
            ? keys
            : throw new InvalidDataException(
                $"None of the token issuer's {set.Keys.Count} keys can be used: expected RSA signing keys of {MinRsaBits} bits or more, or EC signing keys."
            );
    }

    public void Dispose() => _http.Dispose();

    // A symmetric key (kty oct) would let anyone who can read the set issue tokens.
    private static bool IsUsable(JsonWebKey key) =>
        key.Use is null or "" or "sig"
        && (
            (key.Kty == JsonWebAlgorithmsKeyTypes.RSA && key.KeySize >= MinRsaBits)
            || key
                is {
                    Kty: JsonWebAlgorithmsKeyTypes.EllipticCurve,
                    Crv: "P-256" or "P-384" or "P-521"
                }
        );

    private static bool IsLoopback(string address) => new Uri(address).IsLoopback;

    private static JsonDocument Parse(string text)
    {
        try
        {
            return JsonDocument.Parse(text);
        }
        catch (JsonException error)
        {
            throw new InvalidDataException(
                $"The issuer's discovery document is not valid JSON: {error.Message}",
                error
            );
        }
    }

    private static string Text(JsonElement document, string name) =>
        document.ValueKind == JsonValueKind.Object
        && document.TryGetProperty(name, out var value)
        && value.ValueKind == JsonValueKind.String
            ? value.GetString()!
            : throw new InvalidDataException(
                $"The issuer's discovery document has no string field '{name}'."
            );
}
