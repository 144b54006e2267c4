namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>The vector operations of <see cref="ProductKernels{TWidth, TVector}"/>, so that one kernel compiles for several vector widths.</summary>
/// <typeparam name="TVector">A vector of floats.</typeparam>
internal unsafe interface IVectorWidth<TVector>
    where TVector : struct
{
    /// <summary>The floats in a vector.</summary>
    static abstract int Count { get; }

    /// <summary>Reads a vector from memory.</summary>
    static abstract TVector Load(float* source);

    /// <summary>Returns a vector with one value in every lane.</summary>
    static abstract TVector Broadcast(float value);

    /// <summary>Returns left × right + addend.</summary>
    static abstract TVector MultiplyAdd(TVector left, TVector right, TVector addend);

    /// <summary>Adds a vector to the values in memory.</summary>
    static abstract void AddTo(float* target, TVector value);
}
