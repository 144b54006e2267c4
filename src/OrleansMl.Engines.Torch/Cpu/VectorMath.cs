using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>Loops over runs of floats. They are inlined, because most runs are so short that a library call would cost more than the work.</summary>
internal static unsafe class VectorMath
{
    private const int Wide = 16;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Copy(float* source, float* target, nint count)
    {
        nint i = 0;
        for (; Vector512.IsHardwareAccelerated && i <= count - Wide; i += Wide)
            Vector512.Load(source + i).Store(target + i);
        for (; i <= count - Vector<float>.Count; i += Vector<float>.Count)
            Vector.Load(source + i).Store(target + i);
        for (; i < count; i++)
            target[i] = source[i];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Clear(float* target, nint count)
    {
        nint i = 0;
        for (; Vector512.IsHardwareAccelerated && i <= count - Wide; i += Wide)
            Vector512<float>.Zero.Store(target + i);
        for (; i <= count - Vector<float>.Count; i += Vector<float>.Count)
            Vector<float>.Zero.Store(target + i);
        for (; i < count; i++)
            target[i] = 0;
    }

    /// <summary>Adds the source to the target.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Add(float* source, float* target, nint count)
    {
        nint i = 0;
        for (; Vector512.IsHardwareAccelerated && i <= count - Wide; i += Wide)
            (Vector512.Load(target + i) + Vector512.Load(source + i)).Store(target + i);
        for (; i <= count - Vector<float>.Count; i += Vector<float>.Count)
            (Vector.Load(target + i) + Vector.Load(source + i)).Store(target + i);
        for (; i < count; i++)
            target[i] += source[i];
    }

    /// <summary>Adds left × right to the target, element by element.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AddProduct(float* left, float* right, float* target, nint count)
    {
        nint i = 0;
        for (; i <= count - Vector<float>.Count; i += Vector<float>.Count)
        {
            var product = Vector.Load(left + i) * Vector.Load(right + i);
            (Vector.Load(target + i) + product).Store(target + i);
        }
        for (; i < count; i++)
            target[i] += left[i] * right[i];
    }
}
