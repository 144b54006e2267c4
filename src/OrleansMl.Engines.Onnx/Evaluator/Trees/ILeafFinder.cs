namespace OrleansMl.Engines.Onnx.Evaluator.Trees;

/// <summary>Finds a row's leaf in each of some trees. Thread-safe.</summary>
internal interface ILeafFinder
{
    long Bytes { get; }

    /// <summary>Writes the value of each tree's leaf, given each feature's bin. It may overwrite the bins.</summary>
    void Find(Span<int> bins, Span<double> leaves);
}
