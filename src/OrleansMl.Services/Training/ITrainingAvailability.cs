using OrleansMl.Contracts;

namespace OrleansMl.Services.Training;

/// <summary>Rejects runs that no silo could ever start. Without this service, they are queued with a warning.</summary>
public interface ITrainingAvailability
{
    /// <exception cref="ConflictException">No silo has the training worker.</exception>
    void Require();
}
