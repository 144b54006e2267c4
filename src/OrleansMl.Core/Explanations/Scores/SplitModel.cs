using OrleansMl.Core.Inference;

namespace OrleansMl.Core.Explanations.Scores;

/// <summary>A model, cut in two before its last learned step.</summary>
/// <param name="Layer">The last step.</param>
/// <param name="LoadEncoder">Loads all earlier steps as a model with the original's inputs and one FP64 output: the encoded features. It throws <see cref="Contracts.InvalidInputException"/> if they cannot run alone.</param>
public sealed record SplitModel(ScoreLayer Layer, Func<IInferenceSession> LoadEncoder);
