namespace OrleansMl.Core.Operations;

/// <summary>Reads the stored state of many grains at once, without activating them. Implemented by OrleansMl.Storage.</summary>
public interface IStoredStates
{
    /// <summary>Lists the states with a name, and their grains' keys. <typeparamref name="T"/> needs only the members that the caller reads.</summary>
    Task<IReadOnlyList<(string Key, T State)>> ListAsync<T>(
        string stateName,
        CancellationToken cancellationToken
    );
}
