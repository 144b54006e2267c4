using System.Buffers.Binary;
using System.Numerics;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>Austin Appleby's 32-bit MurmurHash3 with seed 0. Matches ONNX Runtime's operator of the same name.</summary>
internal static class Murmur3
{
    public static uint Hash(ReadOnlySpan<byte> data)
    {
        var hash = 0u;
        var rest = data;
        for (; rest.Length >= sizeof(uint); rest = rest[sizeof(uint)..])
        {
            hash ^= Mix(BinaryPrimitives.ReadUInt32LittleEndian(rest));
            hash = (BitOperations.RotateLeft(hash, 13) * 5) + 0xe6546b64;
        }
        var last = 0u;
        for (var i = 0; i < rest.Length; i++)
            last |= (uint)rest[i] << (8 * i);
        hash ^= Mix(last);
        hash ^= (uint)data.Length;
        hash = (hash ^ (hash >> 16)) * 0x85ebca6b;
        hash = (hash ^ (hash >> 13)) * 0xc2b2ae35;
        return hash ^ (hash >> 16);
    }

    private static uint Mix(uint block) =>
        BitOperations.RotateLeft(block * 0xcc9e2d51, 15) * 0x1b873593;
}
