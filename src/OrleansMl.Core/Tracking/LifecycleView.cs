namespace OrleansMl.Core.Tracking;

/// <summary>Selects experiments or runs by whether they are deleted. The numbers are those of MLflow's protocol.</summary>
public enum LifecycleView
{
    /// <summary>Those that are not deleted.</summary>
    ActiveOnly = 1,

    /// <summary>Those that are deleted.</summary>
    DeletedOnly = 2,

    /// <summary>Both.</summary>
    All = 3,
}
