using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>
/// Draws the same dropout masks from a seed as LibTorch does on the CPU, but a vector at a time. The generator is MT19937 (Matsumoto and
/// Nishimura 1998). Each value takes two of its words, whose last 53 bits are a uniform number.
/// </summary>
internal sealed unsafe class DropoutMasks(Workspace workspace)
{
    private const int Words = 624;
    private const int Middle = 397;
    private const int Draws = Words / 2;
    private const long Range = 1L << 53;

    /// <summary>The generator's state, followed by room for the next state.</summary>
    private readonly uint* _state = (uint*)workspace.Allocate(2 * Words);

    private readonly long* _draws = (long*)workspace.Allocate(Words + Vector<float>.Count);
    private int _used = Draws;

    /// <summary>Restarts the generator. Only the low 32 bits of the seed count.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Seed(long seed)
    {
        _state[0] = (uint)seed;
        var word = _state[0];
        for (var i = 1u; i < Words; i++)
        {
            word = (1_812_433_253 * (word ^ (word >> 30))) + i;
            _state[i] = word;
        }
        _used = Draws;
    }

    /// <summary>Sets each value to 1 / <paramref name="kept"/> with probability <paramref name="kept"/>, and otherwise to 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Draw(double kept, float* mask, int count)
    {
        var limit = Vector.Create((long)Math.Ceiling(kept * Range));
        var scale = Vector.AsVectorInt32(Vector.Create(1 / (float)kept));
        for (int done = 0, run; done < count; done += run, _used += run)
        {
            if (_used == Draws)
                Refill();

            run = Math.Min(count - done, Draws - _used);
            var draws = _draws + _used;
            for (var i = 0; i < run; i += Vector<int>.Count)
            {
                var isKept = Vector.Narrow(
                    Vector.LessThan(Vector.Load(draws + i), limit),
                    Vector.LessThan(Vector.Load(draws + i + Vector<long>.Count), limit)
                );
                (isKept & scale).Store((int*)mask + done + i);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Refill()
    {
        var state = _state;
        for (var i = 0; i < Words; i += Vector<uint>.Count)
        {
            var next = Vector.Load(state + i + 1);
            var mixed = Vector.ConditionalSelect(
                Vector.Create(1u << 31),
                Vector.Load(state + i),
                next
            );
            var isOdd = Vector.AsVectorUInt32(Vector.AsVectorInt32(next << 31) >> 31);
            var word =
                Vector.Load(state + i + Middle)
                ^ (mixed >> 1)
                ^ (isOdd & Vector.Create(0x9908B0DFu));
            word.Store(state + i + Words);

            word ^= word >> 11;
            word ^= (word << 7) & Vector.Create(0x9D2C5680u);
            word ^= (word << 15) & Vector.Create(0xEFC60000u);
            word ^= word >> 18;

            // The earlier word of a pair is the high half.
            var pairs = Vector.AsVectorInt64(word);
            (((pairs << 32) | (pairs >>> 32)) & Vector.Create(Range - 1)).Store(_draws + (i / 2));
        }
        new Span<uint>(state + Words, Words).CopyTo(new Span<uint>(state, Words));
        _used = 0;
    }
}
