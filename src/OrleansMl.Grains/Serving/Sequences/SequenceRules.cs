using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Sequences;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>Decides whether a request starts, continues or retries a sequence, and computes the resulting state.</summary>
internal static class SequenceRules
{
    /// <summary>Classifies a request, or rejects it.</summary>
    /// <exception cref="InvalidInputException">The sequence isn't running.</exception>
    /// <exception cref="ConflictException">The ID or step conflicts with another request.</exception>
    public static SequenceDecision Decide(
        ModelSequenceState state,
        SequencePolicy policy,
        InferenceRequest request,
        DateTimeOffset now
    )
    {
        var parameters = request.Parameters;
        var isRetained = state.Version is not null && now < state.ExpiresAt();
        var applied = isRetained ? Find(state, request) : null;
        var isRepeat = applied is not null && IsSame(applied, request);

        if (parameters.SequenceStart)
        {
            if (parameters.SequenceStep > 1)
                throw new InvalidInputException(
                    $"{Name(state, request)}: expected sequence_step 1 when sequence_start is set, got {parameters.SequenceStep}. A request that starts a sequence must be step 1."
                );
            return DecideStart(state, request, isRepeat ? applied : null, now);
        }

        if (isRepeat)
            return new(SequenceMove.Repeat, applied);
        if (applied is not null)
            throw new ConflictException(
                $"{Name(state, request)}: an earlier request (step {applied.Step}) had the same 'id' or 'sequence_step' but different content. To send a new request, use a new id and step. To retry, send the original request unchanged."
            );

        if (state.Runs(now))
        {
            if (parameters.SequenceStep == 0 || parameters.SequenceStep == state.Steps + 1)
                return new(SequenceMove.Continue);
            if (parameters.SequenceStep <= state.Steps)
                throw new ConflictException(
                    $"{Name(state, request)}: step {parameters.SequenceStep} was already applied, and its response is no longer stored. The next step is {state.Steps + 1}."
                );
            throw new ConflictException(
                $"{Name(state, request)}: expected sequence_step {state.Steps + 1}, got {parameters.SequenceStep}."
            );
        }

        if (policy.ImplicitStart && parameters.SequenceStep <= 1)
            return new(SequenceMove.Begin);
        throw new InvalidInputException(
            $"{Name(state, request)} is not running, because {DescribeInactive(state, policy, isRetained)} To start the sequence, send a request with the parameter 'sequence_start'."
        );
    }

    /// <summary>Builds the request to the model by adding the state's inputs and outputs to the caller's.</summary>
    /// <exception cref="InvalidInputException">The caller sent a state input, or requested a state output that the policy hides.</exception>
    public static InferenceRequest Inner(
        ModelSequenceState run,
        SequencePolicy policy,
        InferenceRequest request,
        long timeoutMicroseconds
    )
    {
        foreach (var state in run.Tensors)
        {
            if (request.Inputs.Any(input => input?.Name == state.Tensor.Name))
                throw new InvalidInputException(
                    $"input '{state.Tensor.Name}' is sequence state, which the server manages. Remove it from the request."
                );
            if (!policy.ReturnState && request.Outputs.Contains(state.Output))
                throw new InvalidInputException(
                    $"output '{state.Output}' is sequence state, which is not returned by default. Remove it from the request, or set sequences.returnState to true."
                );
        }

        return request with
        {
            Inputs = [.. request.Inputs, .. run.Tensors.Select(state => state.Tensor)],
            Outputs =
                request.Outputs.Count == 0
                    ? []
                    : [.. request.Outputs.Union(run.Tensors.Select(state => state.Output))],
            Parameters = new InferenceParameters
            {
                Priority = request.Parameters.Priority,
                TimeoutMicroseconds = timeoutMicroseconds,
            },
        };
    }

    /// <summary>Selects the outputs that are returned to the caller.</summary>
    public static IReadOnlyList<InferenceTensor> SelectReturnedOutputs(
        ModelSequenceState run,
        SequencePolicy policy,
        InferenceRequest request,
        InferenceResponse response
    ) =>
        [
            .. response.Outputs.Where(output =>
                run.Tensors.All(state => state.Output != output.Name)
                || (
                    policy.ReturnState
                    && (request.Outputs.Count == 0 || request.Outputs.Contains(output.Name))
                )
            ),
        ];

    /// <summary>Computes the state after a successful request.</summary>
    /// <exception cref="InvalidInputException">The state or response exceeds its size limit, or the state is not a valid input.</exception>
    public static ModelSequenceState Next(
        ModelSequenceState run,
        SequencePolicy policy,
        ModelSignature signature,
        InferenceRequest request,
        InferenceResponse result,
        InferenceResponse shown,
        DateTimeOffset now
    )
    {
        var hasEnded = request.Parameters.SequenceEnd;
        return run with
        {
            Steps = run.Steps + 1,
            HasEnded = hasEnded,
            Tensors = hasEnded ? [] : Tensors(run, policy, signature, result),
            Answers = Answers(run, policy, request, shown),
            UsedAt = now,
            IdleSeconds = policy.IdleSeconds,
        };
    }

    /// <summary>Checks whether a request has an ID or step by which a retry can be recognized.</summary>
    public static bool IsRepeatable(InferenceRequest request) =>
        !string.IsNullOrEmpty(request.Id) || request.Parameters.SequenceStep > 0;

    // A late retry of the first request must not restart the sequence. But a caller that ended the previous sequence
    // and reuses its request IDs must get a new one.
    private static SequenceDecision DecideStart(
        ModelSequenceState state,
        InferenceRequest request,
        AppliedStep? repeated,
        DateTimeOffset now
    ) =>
        repeated is { Step: 1 }
        && (state.Steps == 1 || (state.Runs(now) && !string.IsNullOrEmpty(request.Id)))
            ? new(SequenceMove.Repeat, repeated)
            : new(SequenceMove.Begin);

    private static AppliedStep? Find(ModelSequenceState state, InferenceRequest request)
    {
        var id = IdOf(request);
        var step = request.Parameters.SequenceStep;
        return state.Answers.FirstOrDefault(applied =>
            (id is not null && applied.RequestId == id) || (step > 0 && applied.Step == step)
        );
    }

    private static bool IsSame(AppliedStep applied, InferenceRequest request) =>
        applied.Digest == DigestOf(request)
        && (request.Parameters.SequenceStep == 0 || request.Parameters.SequenceStep == applied.Step)
        && (IdOf(request) is not { } id || applied.RequestId is null || applied.RequestId == id);

    private static string? IdOf(InferenceRequest request) =>
        string.IsNullOrEmpty(request.Id) ? null : SequenceKey.Part(request.Id);

    private static string DigestOf(InferenceRequest request) =>
        request.Parameters.SequenceEnd
            ? $"{RequestDigest.Of(request)}/end"
            : RequestDigest.Of(request).ToString();

    private static SequenceTensor[] Tensors(
        ModelSequenceState run,
        SequencePolicy policy,
        ModelSignature signature,
        InferenceResponse response
    )
    {
        var next = new SequenceTensor[run.Tensors.Count];
        var bytes = 0L;
        for (var i = 0; i < next.Length; i++)
        {
            var state = run.Tensors[i];
            var output = response.Outputs.First(tensor => tensor.Name == state.Output);
            bytes += output.Data.Length;
            if (bytes > policy.MaxStateBytes)
                throw new InvalidInputException(
                    $"The request was not applied: output '{output.Name}' would grow the sequence's state to {bytes} bytes, which exceeds {policy.MaxStateBytes} bytes (sequences.maxStateBytes)."
                );
            next[i] = state with
            {
                Tensor = output with
                {
                    Name = state.Tensor.Name,
                    // Copy the data, because the response's buffer returns to its pool.
                    Data = output.Data.ToArray(),
                },
            };
        }

        RequireInputs(run, signature, next);
        return next;
    }

    // Reject an invalid state now. Otherwise the next request would fail on an input that its caller did not send.
    private static void RequireInputs(
        ModelSequenceState run,
        ModelSignature signature,
        SequenceTensor[] next
    )
    {
        try
        {
            TensorValidation.Check(
                run.Version!.Value,
                new ModelSignature
                {
                    Inputs =
                    [
                        .. next.Select(state =>
                            signature.Inputs.First(input => input.Name == state.Tensor.Name)
                        ),
                    ],
                    Outputs = [],
                },
                new InferenceRequest { Inputs = [.. next.Select(state => state.Tensor)] }
            );
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException(
                $"The request was not applied. The state that the model returned is not a valid input for the sequence's next step. {error.Message}",
                error
            );
        }
    }

    private static List<AppliedStep> Answers(
        ModelSequenceState run,
        SequencePolicy policy,
        InferenceRequest request,
        InferenceResponse response
    )
    {
        List<AppliedStep> appliedSteps = [.. run.Answers];
        if (IsRepeatable(request))
        {
            var bytes = Bytes(response.Outputs);
            if (bytes > policy.MaxAnswerBytes)
                throw new InvalidInputException(
                    $"The request was not applied: its response has {bytes} bytes, but at most {policy.MaxAnswerBytes} bytes can be stored for retries (sequences.maxAnswerBytes). Request fewer outputs. Alternatively, omit both 'id' and 'sequence_step', so that the response does not need to be stored."
                );
            appliedSteps.Add(
                new AppliedStep
                {
                    Step = run.Steps + 1,
                    RequestId = IdOf(request),
                    Digest = DigestOf(request),
                    Outputs =
                    [
                        .. response.Outputs.Select(output =>
                            output with
                            {
                                Data = output.Data.ToArray(),
                            }
                        ),
                    ],
                }
            );
        }

        while (
            appliedSteps.Count > policy.KeptAnswers
            || appliedSteps.Sum(result => Bytes(result.Outputs)) > policy.MaxAnswerBytes
        )
            appliedSteps.RemoveAt(0);
        return appliedSteps;
    }

    private static long Bytes(IReadOnlyList<InferenceTensor> tensors) =>
        tensors.Sum(tensor => (long)tensor.Data.Length);

    private static string Name(ModelSequenceState state, InferenceRequest request) =>
        state.Version is { } version
            ? $"Sequence '{request.Parameters.SequenceId}' of model '{version.Name}'"
            : $"Sequence '{request.Parameters.SequenceId}'";

    private static string DescribeInactive(
        ModelSequenceState state,
        SequencePolicy policy,
        bool isRetained
    )
    {
        if (state.Version is null)
            return $"it was never started, has ended, or received no request for {policy.IdleSeconds} s (sequences.idleSeconds).";
        return isRetained
            ? "it has ended."
            : $"it expired after {state.IdleSeconds} s without a request.";
    }
}
