namespace OrleansMl.Contracts.Trust;

/// <summary>The permissions that calls require and roles grant. Each route, and each grain method that clients may call, declares one of them.</summary>
[Flags]
public enum Permission
{
    /// <summary>No permission: a route is open to everyone; a grain method is closed to every client.</summary>
    None = 0,

    /// <summary>View datasets, runs, models, policies, status and metrics.</summary>
    Read = 1,

    /// <summary>Request predictions from models.</summary>
    Predict = 2,

    /// <summary>Import datasets; submit, cancel and resume runs; run jobs.</summary>
    Train = 4,

    /// <summary>Change what is served: aliases, policies, imported models, load and unload, deletion.</summary>
    Operate = 8,

    /// <summary>Manage API keys and read the audit log.</summary>
    Administer = 16,

    /// <summary>Run scripts and notebooks on the cluster's machines, directly or through flows and searches.</summary>
    RunCode = 32,
}
