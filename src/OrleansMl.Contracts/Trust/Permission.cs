using System.ComponentModel;

namespace OrleansMl.Contracts.Trust;

/// <summary>
/// The permissions that roles grant. Every HTTP route and every client-facing grain method declares the permission that it requires.
/// </summary>
[Flags]
[EditorBrowsable(EditorBrowsableState.Never)]
public enum Permission
{
    /// <summary>
    /// On an HTTP route, this value means that anyone may call the route. On a grain method, it means that no client may call the method.
    /// </summary>
    None = 0,

    /// <summary>Allows viewing datasets, runs, models, policies, status and metrics.</summary>
    Read = 1,

    /// <summary>Allows requesting predictions from models, and reporting their outcomes by prediction ID.</summary>
    Predict = 2,

    /// <summary>Allows importing datasets, running jobs, and submitting, cancelling and resuming training runs.</summary>
    Train = 4,

    /// <summary>
    /// Allows changing which models are served. This permission covers importing, loading and unloading models. It also covers moving
    /// aliases, setting policies and deleting resources.
    /// </summary>
    Operate = 8,

    /// <summary>Allows managing API keys and reading the audit log.</summary>
    Administer = 16,

    /// <summary>Allows running scripts and notebooks on the cluster's machines, either directly or from flows and hyperparameter searches.</summary>
    RunCode = 32,

    /// <summary>
    /// Allows speaking for any user or case: reporting outcomes by key, publishing and consuming events, and changing what a learner's
    /// key has learned. <see cref="Train"/> includes it.
    /// </summary>
    Report = 64,
}
