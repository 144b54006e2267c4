namespace OrleansMl.Core.Work;

/// <summary>A task type whose document can ask for a compute slot.</summary>
public interface IAcceleratedWork<in TDocument>
{
    /// <summary>Returns the accelerator to request from the pool, or null for the needs that the task was submitted with.</summary>
    /// <param name="inputs">The result of <see cref="IDerivedWork{TDocument, TResult}.FindInputsAsync"/>.</param>
    /// <exception cref="Contracts.InvalidInputException">The task cannot use the accelerator that it asks for.</exception>
    Task<string?> ChooseAcceleratorAsync(
        TDocument document,
        IReadOnlyList<string> inputs,
        CancellationToken cancellationToken
    );
}
