namespace OrleansMl.Core.Training.Configuration;

/// <summary>The held-out splits that default trees learn in a second fit, after a first one on the training split was scored.</summary>
public enum SecondFit
{
    /// <summary>There is no such fit.</summary>
    None,

    /// <summary>The validation rows. The test rows are the user's, and score the served model.</summary>
    Validation,

    /// <summary>The validation and test rows. The first fit is kept as the judged fit.</summary>
    AllRows,
}
