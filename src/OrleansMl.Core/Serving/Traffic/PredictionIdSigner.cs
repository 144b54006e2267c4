using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Issues prediction IDs that nobody can forge or guess, and that every silo recognizes without having stored them. Thread-safe.</summary>
/// <remarks>
/// Released clients parse an ID and write it again, so everything must fit its 64-bit number: a serial number of 24 bits, the byte of
/// <see cref="CanarySteps"/>, and 32 bits of an HMAC over the model's name and all other parts. A second HMAC, over the first, hides the
/// serial number. A made-up ID is thus valid with a probability of 2⁻³², and is a given prediction's with 2⁻⁵⁶.
/// </remarks>
public sealed class PredictionIdSigner(ClusterKeyRing keys)
{
    private const int SerialShift = 40;
    private const ulong MarkBits = 0xFFUL << 32;
    private const int HeaderBytes = 29;

    // Creating an HMAC costs several times as much as using it.
    [ThreadStatic]
    private static (ReadOnlyMemory<byte> Secret, IncrementalHash? Hmac) _cached;

    // An odd step visits every serial number before one repeats, and a random one keeps two silos from counting alike.
    private readonly int _step = RandomNumberGenerator.GetInt32(int.MaxValue) | 1;
    private int _serial = RandomNumberGenerator.GetInt32(int.MaxValue);

    private enum Purpose : byte
    {
        Sign,
        Hide,
    }

    /// <summary>Returns a new ID that differs from the template only in its unique number. Its canary step stays.</summary>
    public PredictionId Issue(string model, PredictionId template) =>
        Sign(model, template, (uint)Interlocked.Add(ref _serial, _step));

    /// <summary>Returns the ID of a table's batch. Its serial number counts up and is not hidden, because outcomes become rows in the order of their IDs.</summary>
    /// <param name="request">The ID of the whole request, whose number gives a random start.</param>
    public PredictionId IssueForBatch(string model, PredictionId request, int batch) =>
        Sign(
            model,
            CanarySteps.MarkAsTable(request),
            (request.Number >> (SerialShift + 1)) + (ulong)batch
        );

    /// <summary>Checks whether a silo of this cluster issued the ID for the model.</summary>
    public bool IsGenuine(string model, PredictionId id)
    {
        var signed = id.Number & ((1UL << SerialShift) - 1);
        var serial = (id.Number - signed) ^ FindMask(model, id, signed);
        return (uint)signed == Hash(Purpose.Sign, model, id, serial | (signed & MarkBits));
    }

    private PredictionId Sign(string model, PredictionId template, ulong number)
    {
        var serial = number << SerialShift;
        var mark = template.Number & MarkBits;
        var signed = mark | Hash(Purpose.Sign, model, template, serial | mark);
        return new(
            template.Version,
            template.Experiment,
            template.Milliseconds,
            signed | (serial ^ FindMask(model, template, signed))
        );
    }

    private ulong FindMask(string model, PredictionId id, ulong signed) =>
        CanarySteps.IsOfTable(id) ? 0 : (ulong)Hash(Purpose.Hide, model, id, signed) << SerialShift;

    private uint Hash(Purpose purpose, string model, PredictionId id, ulong number)
    {
        Span<byte> data = stackalloc byte[HeaderBytes + ResourceName.MaxLength];
        data[0] = (byte)purpose;
        BinaryPrimitives.WriteInt32LittleEndian(data[1..], id.Version);
        BinaryPrimitives.WriteInt64LittleEndian(data[5..], id.Experiment);
        BinaryPrimitives.WriteInt64LittleEndian(data[13..], id.Milliseconds);
        BinaryPrimitives.WriteUInt64LittleEndian(data[21..], number);
        var length = HeaderBytes + Encoding.ASCII.GetBytes(model, data[HeaderBytes..]);

        var hmac = GetHmac(keys.PredictionSecret);
        hmac.AppendData(data[..length]);
        hmac.GetHashAndReset(data);
        return BinaryPrimitives.ReadUInt32LittleEndian(data);
    }

    private static IncrementalHash GetHmac(ReadOnlyMemory<byte> secret)
    {
        if (_cached.Hmac is null || !_cached.Secret.Equals(secret))
        {
            _cached.Hmac?.Dispose();
            _cached = (secret, IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, secret.Span));
        }

        return _cached.Hmac!;
    }
}
