using OrleansMl.Contracts.Connections;

namespace OrleansMl.Core.Connections;

/// <summary>The only way to a connection's address and secret.</summary>
public interface IConnections
{
    /// <summary>Lists the connections of all existing projects by name.</summary>
    IReadOnlyList<ConnectionSummary> List();

    /// <summary>Checks that the project of <paramref name="user"/>, a dataset or task, may use a connection. Does not read the secret.</summary>
    /// <exception cref="Contracts.NotFoundException">The project has no such connection.</exception>
    ConnectionSummary Require(string user, string name, bool forWriting = false);

    /// <summary>Does the same checks as <see cref="Require"/>, and reads the secret.</summary>
    Task<ResolvedConnection> ResolveAsync(
        string user,
        string name,
        bool forWriting,
        CancellationToken cancellationToken
    );
}
