using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Security;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>
/// Issues and verifies device tokens (<c>omld_</c>), enrolment tokens (<c>omle_</c>) and task names. Each is the base64url encoding of a kind,
/// the claims and 16 bytes of their HMAC-SHA256 under <see cref="ClusterKeyMaterial.DeviceKey"/>, so any silo can verify it in microseconds
/// without a database lookup. Thread-safe.
/// </summary>
/// <remarks>Tokens outlast the automatic rotation of the cluster key. An operator's rotation invalidates them all.</remarks>
public sealed class DeviceTokens(ClusterKeyRing keys, TimeProvider time)
{
    public const string DevicePrefix = "omld_";

    public const string EnrolmentPrefix = "omle_";

    /// <summary>No device token or enrolment token is valid for longer.</summary>
    public const int MaxDays = IClusterKeys.MaxDeviceTokenDays;

    private const byte DeviceKind = 1;
    private const byte TaskKind = 2;
    private const byte EnrolmentKind = 3;
    private const int MacBytes = 16;

    // Kind, number, label set, expiry.
    private const int DeviceBytes = 1 + 8 + 4 + 4;

    // Kind, device, round, plan, expiry; the job's name follows.
    private const int TaskBytes = 1 + 8 + 4 + 4 + 4;

    // Kind, expiry; the labels follow as JSON.
    private const int EnrolmentBytes = 1 + 4;
    private const int MaxTaskBytes = TaskBytes + ResourceName.MaxLength + MacBytes;
    private const int MaxEnrolmentBytes = 8192;

    // How long after a round ends a repeated upload still gets its original response. The previous cluster key is kept as long.
    private static readonly TimeSpan RetryGracePeriod = TimeSpan.FromHours(1);

    /// <summary>Issues the token for a device's task in a round.</summary>
    public string IssueTask(RoundPlan round, long device) =>
        IssueTask(
            new TaskClaims(
                round.Job,
                round.Round,
                round.Plan.Revision,
                device,
                round.Deadline + RetryGracePeriod
            )
        );

    /// <summary>Issues a device token.</summary>
    /// <exception cref="UnavailableException">The cluster's keys were not read yet.</exception>
    public string Issue(in DeviceClaims claims)
    {
        Span<byte> bytes = stackalloc byte[DeviceBytes + MacBytes];
        bytes[0] = DeviceKind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], claims.Number);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[9..], claims.LabelSet);
        WriteTime(bytes[13..], claims.Expires);
        return DevicePrefix + Seal(bytes);
    }

    /// <summary>Checks a device's token; allocates nothing.</summary>
    public TokenVerdict Verify(ReadOnlySpan<char> token, out DeviceClaims claims)
    {
        claims = default;
        Span<byte> bytes = stackalloc byte[DeviceBytes + MacBytes];
        if (
            !token.StartsWith(DevicePrefix, StringComparison.Ordinal)
            || !TryOpen(token[DevicePrefix.Length..], bytes, DeviceKind, out var length)
            || length != bytes.Length
        )
            return TokenVerdict.Unknown;
        claims = new DeviceClaims(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[9..]),
            ReadTime(bytes[13..])
        );
        return CheckExpiry(claims.Expires);
    }

    /// <summary>Issues a URL-safe task name.</summary>
    /// <exception cref="UnavailableException">The cluster's keys were not read yet.</exception>
    public string IssueTask(in TaskClaims task)
    {
        Span<byte> bytes = stackalloc byte[MaxTaskBytes];
        bytes[0] = TaskKind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], task.Device);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[9..], task.Round);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[13..], task.PlanRevision);
        WriteTime(bytes[17..], task.Expires);
        var job = Encoding.ASCII.GetBytes(task.Job, bytes[TaskBytes..^MacBytes]);
        return Seal(bytes[..(TaskBytes + job + MacBytes)]);
    }

    /// <summary>Checks the name of a task.</summary>
    public TokenVerdict VerifyTask(ReadOnlySpan<char> name, out TaskClaims task)
    {
        task = default;
        Span<byte> bytes = stackalloc byte[MaxTaskBytes];
        if (!TryOpen(name, bytes, TaskKind, out var length) || length <= TaskBytes + MacBytes)
            return TokenVerdict.Unknown;
        task = new TaskClaims(
            Encoding.ASCII.GetString(bytes[TaskBytes..(length - MacBytes)]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[9..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[13..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]),
            ReadTime(bytes[17..])
        );
        return CheckExpiry(task.Expires);
    }

    /// <exception cref="ArgumentException">The labels exceed about 8 kB.</exception>
    /// <exception cref="UnavailableException">The cluster's keys were not read yet.</exception>
    public string IssueEnrolment(EnrolmentClaims claims)
    {
        ArgumentNullException.ThrowIfNull(claims);
        var labels = JsonSerializer.SerializeToUtf8Bytes(claims.Labels, ContractsJson.Options);
        var bytes = new byte[EnrolmentBytes + labels.Length + MacBytes];
        if (bytes.Length > MaxEnrolmentBytes)
            throw new ArgumentException(
                $"The device labels take {labels.Length} bytes, but an enrolment token can hold only {MaxEnrolmentBytes - EnrolmentBytes - MacBytes} bytes of labels.",
                nameof(claims)
            );
        bytes[0] = EnrolmentKind;
        WriteTime(bytes.AsSpan(1), claims.Expires);
        labels.CopyTo(bytes, EnrolmentBytes);
        return EnrolmentPrefix + Seal(bytes);
    }

    /// <summary>Checks an enrolment token.</summary>
    public TokenVerdict VerifyEnrolment(ReadOnlySpan<char> token, out EnrolmentClaims? claims)
    {
        claims = null;
        var bytes = new byte[MaxEnrolmentBytes];
        if (
            !token.StartsWith(EnrolmentPrefix, StringComparison.Ordinal)
            || !TryOpen(token[EnrolmentPrefix.Length..], bytes, EnrolmentKind, out var length)
            || length < EnrolmentBytes + MacBytes
        )
            return TokenVerdict.Unknown;
        // The MAC is verified, so the JSON is well formed.
        claims = new EnrolmentClaims(
            JsonSerializer.Deserialize<Dictionary<string, string>>(
                bytes.AsSpan(EnrolmentBytes, length - EnrolmentBytes - MacBytes),
                ContractsJson.Options
            )!,
            ReadTime(bytes.AsSpan(1))
        );
        return CheckExpiry(claims.Expires);
    }

    private TokenVerdict CheckExpiry(DateTimeOffset expires) =>
        time.GetUtcNow() < expires ? TokenVerdict.Good : TokenVerdict.Expired;

    // Fills the trailing bytes with the HMAC of the preceding ones.
    private string Seal(Span<byte> bytes)
    {
        var key = keys.Active
            ?? throw new UnavailableException(
                "This silo has not loaded the cluster's keys yet; retry, or use another silo."
            );
        Sign(key.DeviceKey, bytes[..^MacBytes], bytes[^MacBytes..]);
        return Base64Url.EncodeToString(bytes);
    }

    private bool TryOpen(ReadOnlySpan<char> text, Span<byte> bytes, byte kind, out int length)
    {
        length = 0;
        if (
            text.Length > Base64Url.GetEncodedLength(bytes.Length)
            || Base64Url.DecodeFromChars(text, bytes, out _, out length) != OperationStatus.Done
            || length <= MacBytes
            || bytes[0] != kind
        )
            return false;

        var token = bytes[..length];
        var current = keys.Keys;
        for (var i = 0; i < current.Count; i++)
        {
            if (IsSigned(current[i].DeviceKey, token))
                return true;
        }

        var kept = keys.KeptDeviceKeys;
        for (var i = 0; i < kept.Count; i++)
        {
            if (IsSigned(kept[i], token))
                return true;
        }
        return false;
    }

    private static bool IsSigned(ReadOnlySpan<byte> key, ReadOnlySpan<byte> token)
    {
        Span<byte> mac = stackalloc byte[MacBytes];
        Sign(key, token[..^MacBytes], mac);
        return CryptographicOperations.FixedTimeEquals(mac, token[^MacBytes..]);
    }

    private static void Sign(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data, Span<byte> mac)
    {
        Span<byte> whole = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(key, data, whole);
        whole[..MacBytes].CopyTo(mac);
    }

    private static void WriteTime(Span<byte> into, DateTimeOffset value) =>
        BinaryPrimitives.WriteUInt32LittleEndian(into, (uint)value.ToUnixTimeSeconds());

    private static DateTimeOffset ReadTime(ReadOnlySpan<byte> from) =>
        DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadUInt32LittleEndian(from));
}
