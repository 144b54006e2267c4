namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>The vector operations of the kernels, so that one kernel compiles for several vector widths.</summary>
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

    /// <summary>Adds left × right to the values at an address.</summary>
    static abstract void AddProduct(TVector left, TVector right, float* target);

    /// <summary>Stores the sum of a vector and the values at another address, or at the same.</summary>
    static abstract void StoreSum(TVector value, float* addend, float* target);
}
