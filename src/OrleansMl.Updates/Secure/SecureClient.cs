using System.Security.Cryptography;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Noise;
using OrleansMl.Updates.Safetensors;
using static System.FormattableString;

namespace OrleansMl.Updates.Secure;

/// <summary>
/// The device side of secure aggregation. All secrets derive from 32 random bytes, so a repeated step or a restored client produces the same
/// message. Persist <see cref="Save"/> before sending each message: a device that forgets its earlier messages could be tricked into revealing
/// both kinds of share. Not thread-safe.
/// </summary>
public sealed partial class SecureClient : IDisposable
{
    private readonly SecureGroup _group;
    private readonly long _device;
    private readonly IDeviceIdentity? _identity;
    private readonly IKeyAgreement _agreement;
    private readonly byte[] _context;
    private readonly byte[] _root;
    private readonly byte[] _self;
    private readonly byte[] _maskSecret;
    private readonly IAgreementKey _sealKey;
    private readonly IAgreementKey _maskKey;

    private readonly Dictionary<long, byte[]> _agreed = [];

    /// <summary>The hash of the masked update. Masking a different one would reveal their difference to the server.</summary>
    private byte[]? _masked;

    /// <summary>The server's response for each step. A different second response is rejected.</summary>
    private readonly byte[]?[] _responses = new byte[Enum.GetValues<SecureStep>().Length][];

    /// <summary>Creates a client with new random secrets.</summary>
    /// <param name="group">The group parameters from the plan.</param>
    /// <param name="device">This device's number.</param>
    /// <param name="identity">The signing identity, for active mode.</param>
    /// <param name="agreement">The key agreement, or null for <see cref="X25519Agreement"/>.</param>
    public SecureClient(
        SecureGroup group,
        long device,
        IDeviceIdentity? identity = null,
        IKeyAgreement? agreement = null
    )
        : this(group, device, Draw(), identity, agreement) { }

    internal SecureClient(
        SecureGroup group,
        long device,
        byte[] root,
        IDeviceIdentity? identity = null,
        IKeyAgreement? agreement = null
    )
    {
        ArgumentNullException.ThrowIfNull(group);
        if (group.Active && identity?.ProofBytes != group.ProofBytes)
            throw new ArgumentException(
                Invariant(
                    $"{group.Name} uses secure aggregation in 'active' mode, so the device must prove its identity. Pass an IDeviceIdentity whose identity proofs are {group.ProofBytes} bytes long."
                ),
                nameof(identity)
            );
        _group = group;
        _device = device;
        _identity = identity;
        _agreement = agreement ?? X25519Agreement.Instance;
        _context = group.Context();
        _root = root;
        _self = SecureSecrets.Derive(root, "self", _context);
        _maskSecret = SecureSecrets.Derive(root, "mask key", _context);
        _maskKey = _agreement.Open(_maskSecret);
        _sealKey = _agreement.Open(SecureSecrets.Derive(root, "seal key", _context));
    }

    /// <summary>Restores a client from saved state.</summary>
    /// <exception cref="InvalidDataException">The saved state is corrupt.</exception>
    public static SecureClient Restore(
        SecureGroup group,
        long device,
        ReadOnlyMemory<byte> saved,
        IDeviceIdentity? identity = null,
        IKeyAgreement? agreement = null
    )
    {
        var packet = SecurePacket.Read(saved);
        var root = packet.Rows("root", 1, SecureSecrets.Bytes).ToArray();
        var client = new SecureClient(group, device, root, identity, agreement);
        client._masked = packet.Find("masked")?.ToArray();
        foreach (var step in Enum.GetValues<SecureStep>())
            if (packet.Find(step.ToString()) is { } response)
                client._responses[(int)step] = response.ToArray();
        return client;
    }

    /// <summary>Serializes the client's state. It contains secrets, so keep it in the app's private storage.</summary>
    public byte[] Save() =>
        SecurePacket.Write([
            SecurePacket.Rows("root", SecureSecrets.Bytes, _root),
            .. _masked is null
                ? []
                : new[] { SecurePacket.Rows("masked", _masked.Length, _masked) },
            .. Enum.GetValues<SecureStep>()
                .Where(step => _responses[(int)step] is not null)
                .Select(step => SecurePacket.Rows(step.ToString(), 1, _responses[(int)step])),
        ]);

    /// <summary>Builds the first step's message.</summary>
    public byte[] Keys()
    {
        byte[] keys =
        [
            .. _sealKey.PublicKey.Span,
            .. _maskKey.PublicKey.Span,
            .. SecureSecrets.Commit(_self, _context),
        ];
        var packet = SecurePacket.Rows("keys", keys.Length, keys);
        return _group.Active
            ? SecurePacket.Write(packet, Prove(SecureStatements.Keys(_context, keys)))
            : SecurePacket.Write(packet);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _sealKey.Dispose();
        _maskKey.Dispose();
        CryptographicOperations.ZeroMemory(_root);
        CryptographicOperations.ZeroMemory(_self);
        CryptographicOperations.ZeroMemory(_maskSecret);
    }

    private static byte[] Draw()
    {
        var root = new byte[SecureSecrets.Bytes];
        SystemRandomBytes.Instance.Fill(root);
        return root;
    }

    private SafetensorsTensor Prove(byte[] statement) =>
        SecurePacket.Rows("proof", _group.ProofBytes, _identity!.Sign(statement));

    /// <summary>Records a step's response, which must match any earlier one.</summary>
    private SecurePacket Take(SecureStep step, ReadOnlyMemory<byte> response)
    {
        if (_responses[(int)step] is { } before && !response.Span.SequenceEqual(before))
            throw new SecureFailedException(
                $"The server sent two different responses for step {step} of {_group.Name}. The responses must be identical, so this device is aborting secure aggregation."
            );
        return SecurePacket.Read(response);
    }

    private SecurePacket Earlier(SecureStep step) =>
        SecurePacket.Read(
            _responses[(int)step]
                ?? throw new InvalidOperationException(
                    $"The step {step} has not been performed yet."
                )
        );
}
