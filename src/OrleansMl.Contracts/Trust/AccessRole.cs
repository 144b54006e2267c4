namespace OrleansMl.Contracts.Trust;

/// <summary>The roles that a key or token can grant. For the permission that each route requires, see docs/reference/http-api.md.</summary>
public enum AccessRole
{
    /// <summary><see cref="Permission.Read"/>.</summary>
    Reader,

    /// <summary>Only <see cref="Permission.Predict"/>, which is all that an app needs.</summary>
    Predictor,

    /// <summary><see cref="Permission.Read"/>, <see cref="Permission.Predict"/> and <see cref="Permission.Train"/>.</summary>
    Trainer,

    /// <summary>All permissions of the role <see cref="Trainer"/>, plus <see cref="Permission.Operate"/>.</summary>
    Operator,

    /// <summary>All permissions.</summary>
    Admin,

    /// <summary>All permissions of the role <see cref="Trainer"/>, plus <see cref="Permission.RunCode"/>.</summary>
    Developer,
}
