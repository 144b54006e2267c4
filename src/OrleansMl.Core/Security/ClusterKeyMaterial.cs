using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;

namespace OrleansMl.Core.Security;

/// <summary>
/// The material derived from one cluster secret: the silo proof, a P-256 key pair and the device token key. Each uses HKDF with its own label,
/// so none reveals the others. Immutable and thread-safe.
/// </summary>
public sealed class ClusterKeyMaterial
{
    private const int ScalarBytes = 32;

    // 128 bits wider than the group order, so the modulo bias is negligible.
    private const int WideBytes = 48;

    private static readonly BigInteger Order = BigInteger.Parse(
        "0ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551",
        NumberStyles.HexNumber,
        CultureInfo.InvariantCulture
    );

    private readonly Lazy<ECParameters> _pair;
    private readonly byte[] _deviceKey;

    public ClusterKeyMaterial(ClusterKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        Id = key.Id;
        CreatedAt = key.CreatedAt;
        Proof = $"{key.Id}.{Convert.ToBase64String(Derive(key, "oml silo proof 1", ScalarBytes))}";
        var scalar =
            new BigInteger(
                Derive(key, "oml cluster token 1", WideBytes),
                isUnsigned: true,
                isBigEndian: true
            ) % (Order - 1)
            + 1;
        var bytes = scalar.ToByteArray(isUnsigned: true, isBigEndian: true);
        var padded = new byte[ScalarBytes];
        bytes.CopyTo(padded, ScalarBytes - bytes.Length);

        // Only tokens of Orleans clients need the pair, so a silo also starts where it cannot be derived, as under Wine.
        _pair = new(() =>
        {
            using var pair = ECDsa.Create(
                new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = padded }
            );
            return pair.ExportParameters(includePrivateParameters: true);
        });
        _deviceKey = Derive(key, "oml device token 1", ScalarBytes);
    }

    public string Id { get; }

    public DateTimeOffset CreatedAt { get; }

    /// <summary>The credential that a silo presents to other silos.</summary>
    public string Proof { get; }

    /// <summary>Authenticates tokens of federated devices: 32 bytes for HMAC-SHA256.</summary>
    public ReadOnlySpan<byte> DeviceKey => _deviceKey;

    /// <summary>Signs with ES256 and returns r and s as 64 bytes.</summary>
    public byte[] Sign(ReadOnlySpan<byte> data)
    {
        using var pair = ECDsa.Create(_pair.Value);
        return pair.SignData(data, HashAlgorithmName.SHA256);
    }

    public bool Verify(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signature)
    {
        using var pair = ECDsa.Create(
            new ECParameters { Curve = _pair.Value.Curve, Q = _pair.Value.Q }
        );
        return pair.VerifyData(data, signature, HashAlgorithmName.SHA256);
    }

    private static byte[] Derive(ClusterKey key, string name, int bytes) =>
        HKDF.DeriveKey(
            HashAlgorithmName.SHA256,
            key.Secret.ToArray(),
            bytes,
            salt: null,
            Encoding.UTF8.GetBytes(name)
        );
}
