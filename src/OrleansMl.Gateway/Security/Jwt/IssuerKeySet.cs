using Microsoft.IdentityModel.Tokens;

namespace OrleansMl.Gateway.Security.Jwt;

/// <summary>An immutable snapshot of an issuer's keys.</summary>
/// <param name="Keys">The usable keys: public signing keys of sufficient length.</param>
/// <param name="ReadAt">The clock timestamp at which the keys were requested.</param>
/// <param name="Generation">Increases when the keys change.</param>
/// <param name="Text">The source text.</param>
internal sealed record IssuerKeySet(
    IReadOnlyList<JsonWebKey> Keys,
    long ReadAt,
    int Generation,
    string Text
)
{
    /// <summary>Returns the candidate signing keys for a key ID. Without an ID, returns the only key, or else the keys that have no ID.</summary>
    public IEnumerable<JsonWebKey> For(string? id) =>
        string.IsNullOrEmpty(id)
            ? Keys.Count == 1
                ? Keys
                : Keys.Where(key => string.IsNullOrEmpty(key.Kid))
            : Keys.Where(key => key.Kid == id);
}
