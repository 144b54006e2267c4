using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Security;

namespace OrleansMl.Gateway.Security;

/// <summary>The keys of the configuration, as digests: keys that need no cluster state. Compares in constant time.</summary>
internal sealed partial class ConfiguredKeys(IOptions<SecurityOptions> options)
{
    private readonly (Caller Caller, byte[] Digest)[] _keys =
    [
        .. options.Value.ApiKeys.Select(entry =>
            TryParse(entry, out var key)
                ? (new Caller(key.Grant), key.Digest)
                : throw new OptionsValidationException(
                    SecurityOptions.Section,
                    typeof(SecurityOptions),
                    ["A key's digest is malformed."]
                )
        ),
    ];

    /// <summary>Finds the caller for a key digest; null if the key is not configured.</summary>
    public Caller? Find(ReadOnlySpan<byte> digest)
    {
        Caller? found = null;
        foreach (var (caller, known) in _keys)
        {
            if (CryptographicOperations.FixedTimeEquals(digest, known))
                found = caller;
        }
        return found;
    }

    /// <summary>Returns whether a name belongs to a configured key, or to the callers without credentials.</summary>
    public bool IsReserved(string name) =>
        name == Caller.Local.Id || Array.Exists(_keys, key => key.Caller.Id == name);

    /// <summary>Parses <c>[NAME:]DIGEST[+ROLE]…</c>. A key without roles is a cluster administrator's.</summary>
    public static bool TryParse(string? entry, out (AccessGrant Grant, byte[] Digest) key)
    {
        key = default;
        var match = Entry().Match(entry ?? "");
        List<string> roles = [.. match.Groups["role"].Captures.Select(role => role.Value)];
        if (!match.Success || !roles.TrueForAll(role => RoleText.TryParse(role, out _, out _)))
            return false;

        var name = match.Groups["name"].Value;
        var hex = match.Groups["digest"].Value;
        var grant = AccessGrant.FromRoles(
            name.Length > 0 ? name : $"key-{hex[..8].ToLowerInvariant()}",
            roles.DefaultIfEmpty("admin"),
            ModelPatterns.Any
        );
        key = (grant, Convert.FromHexString(hex));
        return true;
    }

    [GeneratedRegex(@"^(?:(?<name>.*):)?(?<digest>[0-9a-fA-F]{64})(?:\+(?<role>[^+]+))*\z")]
    private static partial Regex Entry();
}
