using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>The vectors that the runtime chooses: 256 bits with AVX2, and 128 bits on Arm.</summary>
internal readonly unsafe struct DefaultWidth : IVectorWidth<Vector<float>>
{
    public static int Count => Vector<float>.Count;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector<float> Load(float* source) => Vector.Load(source);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector<float> Broadcast(float value) => Vector.Create(value);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector<float> MultiplyAdd(
        Vector<float> left,
        Vector<float> right,
        Vector<float> addend
    ) => Vector.MultiplyAddEstimate(left, right, addend);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void AddProduct(Vector<float> left, Vector<float> right, float* target) =>
        MultiplyAdd(left, right, Load(target)).Store(target);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void StoreSum(Vector<float> value, float* addend, float* target) =>
        (Vector.Load(addend) + value).Store(target);
}
