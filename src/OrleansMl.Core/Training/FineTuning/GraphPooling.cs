namespace OrleansMl.Core.Training.FineTuning;

/// <summary>How a new head reduces a sequence or a feature map to one vector.</summary>
public enum GraphPooling
{
    /// <summary>The mean over the positions.</summary>
    Mean,

    /// <summary>The first position of a sequence, such as BERT's classification token.</summary>
    First,

    /// <summary>All values.</summary>
    Flatten,
}
