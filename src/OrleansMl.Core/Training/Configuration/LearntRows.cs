namespace OrleansMl.Core.Training.Configuration;

/// <summary>Selects the training rows to use.</summary>
public enum LearntRows
{
    All,

    /// <summary>Only rows added since the base version was trained.</summary>
    New,
}
