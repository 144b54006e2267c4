namespace OrleansMl.Core.Training.Configuration;

/// <summary>Selects the training rows to use.</summary>
public enum TrainingRowScope
{
    All,

    /// <summary>Only rows added since the base version was trained.</summary>
    New,
}
