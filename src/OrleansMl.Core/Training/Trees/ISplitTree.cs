namespace OrleansMl.Core.Training.Trees;

/// <summary>A binary decision tree. Decision 0 is the root, and a child below 0 is the leaf ~child. A tree without decisions has one leaf.</summary>
public interface ISplitTree
{
    /// <summary>The feature that each decision tests.</summary>
    int[] Features { get; }

    /// <summary>Each decision's child for the rows that pass its test.</summary>
    int[] Left { get; }

    /// <summary>Each decision's child for the other rows.</summary>
    int[] Right { get; }

    /// <summary>The values of the leaves.</summary>
    double[] Leaves { get; }

    /// <summary>Returns whether a value of the decision's feature passes its test. NaN is a missing value.</summary>
    bool GoesLeft(int decision, double value);
}
