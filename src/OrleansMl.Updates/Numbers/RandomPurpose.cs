namespace OrleansMl.Updates.Numbers;

/// <summary>What random numbers of a run are for; each purpose has its own sequence. A number is never used twice.</summary>
public enum RandomPurpose
{
    /// <summary>The first weights.</summary>
    Initialization = 1,

    /// <summary>The order of rows in an epoch.</summary>
    Order = 2,

    /// <summary>Changes of images in a step.</summary>
    Augmentation = 3,

    /// <summary>Dropout in a step.</summary>
    Dropout = 4,

    /// <summary>Which earlier rows are learnt again.</summary>
    Replay = 5,

    /// <summary>Which way a change's numbers are rounded.</summary>
    Rounding = 6,

    /// <summary>The rows and inputs that a tree learns from.</summary>
    Trees = 7,

    /// <summary>The parts that rows are judged by.</summary>
    Folds = 8,

    /// <summary>What a search tries next.</summary>
    Search = 9,

    /// <summary>Where an epoch starts to read a table that is streamed.</summary>
    Blocks = 10,

    /// <summary>The random start or the proposals of an attack.</summary>
    Attack = 50,

    /// <summary>The corruption of rows in a model report.</summary>
    Corruption = 51,
}
