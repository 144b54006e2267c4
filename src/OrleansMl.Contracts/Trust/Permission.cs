namespace OrleansMl.Contracts.Trust;

/// <summary>
/// The permissions that roles grant. Every HTTP route declares the permission that it requires, as does every grain method that clients may
/// call.
/// </summary>
[Flags]
public enum Permission
{
    /// <summary>
    /// On an HTTP route, this value means that anyone may call the route. On a grain method, it means that no client may call the method.
    /// </summary>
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
