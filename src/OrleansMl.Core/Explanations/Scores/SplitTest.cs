namespace OrleansMl.Core.Explanations.Scores;

/// <summary>How a decision compares a feature with its threshold. The numbers are those of ONNX's TreeEnsemble operator.</summary>
public enum SplitTest
{
    /// <summary>feature ≤ threshold.</summary>
    LessOrEqual = 0,

    /// <summary>feature &lt; threshold.</summary>
    Less = 1,

    /// <summary>feature ≥ threshold.</summary>
    GreaterOrEqual = 2,

    /// <summary>feature &gt; threshold.</summary>
    Greater = 3,

    /// <summary>feature = threshold.</summary>
    Equal = 4,

    /// <summary>feature ≠ threshold.</summary>
    NotEqual = 5,

    /// <summary>The feature is one of a set of categories.</summary>
    Member = 6,
}
