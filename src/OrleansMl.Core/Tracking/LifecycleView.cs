namespace OrleansMl.Core.Tracking;

/// <summary>Selects experiments or runs by whether they are deleted. The numbers are those of MLflow's protocol.</summary>
public enum LifecycleView
{
    ActiveOnly = 1,

    DeletedOnly = 2,

    /// <summary>Both.</summary>
    All = 3,
}
