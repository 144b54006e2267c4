namespace OrleansMl.Contracts.Trust;

/// <summary>The roles that a key or token can grant. Each member lists its permissions; docs/operations/security.md has the table of routes.</summary>
public enum AccessRole
{
    /// <summary><see cref="Permission.Read"/>.</summary>
    Reader,

    /// <summary>Only <see cref="Permission.Predict"/>, which is all that an app needs.</summary>
    Predictor,

    /// <summary><see cref="Permission.Read"/>, <see cref="Permission.Predict"/> and <see cref="Permission.Train"/>.</summary>
    Trainer,

    /// <summary>A trainer's permissions and <see cref="Permission.Operate"/>.</summary>
    Operator,

    /// <summary>All permissions.</summary>
    Admin,

    /// <summary>A trainer's permissions and <see cref="Permission.RunCode"/>.</summary>
    Developer,
}
