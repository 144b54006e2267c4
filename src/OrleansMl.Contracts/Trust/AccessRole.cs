namespace OrleansMl.Contracts.Trust;

/// <summary>The roles that a key or token can grant. For the permission that each route requires, see docs/reference/http-api.md.</summary>
public enum AccessRole
{
    /// <summary>Grants the permission <see cref="Permission.Read"/>.</summary>
    Reader,

    /// <summary>Grants only the permission <see cref="Permission.Predict"/>, so that the visitors of a web page can share one key.</summary>
    Predictor,

    /// <summary>Grants all permissions of the role <see cref="Backend"/>, plus <see cref="Permission.Read"/> and <see cref="Permission.Train"/>.</summary>
    Trainer,

    /// <summary>Grants all permissions of the role <see cref="Trainer"/>, plus <see cref="Permission.Operate"/>.</summary>
    Operator,

    /// <summary>Grants all permissions.</summary>
    Admin,

    /// <summary>Grants all permissions of the role <see cref="Trainer"/>, plus <see cref="Permission.RunCode"/>.</summary>
    Developer,

    /// <summary>Grants the permissions <see cref="Permission.Predict"/> and <see cref="Permission.Report"/>, for a server that keeps its key secret.</summary>
    Backend,
}
