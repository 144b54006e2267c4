using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>Vectors of 512 bits, which <see cref="System.Numerics.Vector{T}"/> does not use by default.</summary>
internal readonly unsafe struct Avx512Width : IVectorWidth<Vector512<float>>
{
    public static int Count => Vector512<float>.Count;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<float> Load(float* source) => Vector512.Load(source);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<float> Broadcast(float value) => Vector512.Create(value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<float> MultiplyAdd(
        Vector512<float> left,
        Vector512<float> right,
        Vector512<float> addend
    ) => Vector512.MultiplyAddEstimate(left, right, addend);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void AddProduct(Vector512<float> left, Vector512<float> right, float* target) =>
        MultiplyAdd(left, right, Load(target)).Store(target);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void StoreSum(Vector512<float> value, float* addend, float* target) =>
        (Vector512.Load(addend) + value).Store(target);
}
