namespace OrleansMl.Updates.Numbers;

/// <summary>Identifies a run's independent random streams. Enum values are never reused.</summary>
public enum RandomPurpose
{
    /// <summary>Weight initialization.</summary>
    Initialization = 1,

    /// <summary>The order of rows in an epoch.</summary>
    Order = 2,

    /// <summary>Image augmentation in a step.</summary>
    Augmentation = 3,

    /// <summary>Dropout in a step.</summary>
    Dropout = 4,

    /// <summary>Sampling of earlier rows for replay.</summary>
    Replay = 5,

    /// <summary>Stochastic rounding of updates.</summary>
    Rounding = 6,

    /// <summary>Row and feature subsampling for trees.</summary>
    Trees = 7,

    /// <summary>Assignment of rows to cross-validation folds.</summary>
    Folds = 8,

    /// <summary>Sampling of search trials.</summary>
    Search = 9,

    /// <summary>Where an epoch starts to read a table that is streamed.</summary>
    Blocks = 10,

    /// <summary>Sampling of the origins that a forecast's trees are trained on.</summary>
    Origins = 11,

    /// <summary>The random start or the proposals of an attack.</summary>
    Attack = 50,

    /// <summary>The corruption of rows in a model report.</summary>
    Corruption = 51,
}
