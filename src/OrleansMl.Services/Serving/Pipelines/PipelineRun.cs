using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Serving.Pipelines.Conditions;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Serving.Pipelines;

/// <summary>
/// Executes a pipeline for one request. Tensors pass between steps without copying unless rows are filtered. Independent steps run
/// concurrently, and inline predictions need no thread switch.
/// </summary>
internal sealed class PipelineRun(
    PipelineSteps steps,
    ModelPredictor models,
    TimeProvider time,
    InferenceRequest request,
    int rows
)
{
    private readonly InferenceTensor?[] _values = new InferenceTensor?[steps.Plan.Slots];
    private readonly int[]?[] _decided = new int[steps.Plan.Decisions * 2][];
    private readonly int[]?[] _rowSets = new int[steps.Plan.RowSets][];
    private readonly long _started = time.GetTimestamp();

    public async ValueTask<IReadOnlyList<InferenceTensor>> RunAsync(
        IReadOnlyList<InferenceTensor> inputs,
        CancellationToken cancellationToken
    )
    {
        for (var i = 0; i < inputs.Count; i++)
            _values[i] = inputs[i];
        var pending = new Task?[steps.Plan.Nodes.Count];
        var waiting = false;
        for (var i = 0; i < pending.Length; i++)
        {
            var node = steps.Plan.Nodes[i];
            var ready = true;
            foreach (var before in node.After)
                ready &= pending[before] is null or { IsCompletedSuccessfully: true };
            var run = ready
                ? RunAsync(node, cancellationToken)
                : new ValueTask(RunAfterAsync(node, pending, cancellationToken));
            if (run.IsCompletedSuccessfully)
                continue;
            pending[i] = run.AsTask();
            waiting = true;
        }
        // Await all steps even after a failure, since they may still read the caller's tensors.
        if (waiting)
            await Task.WhenAll(pending.OfType<Task>());
        return CollectOutputs();
    }

    private async Task RunAfterAsync(
        PlannedNode node,
        Task?[] pending,
        CancellationToken cancellationToken
    )
    {
        foreach (var before in node.After)
        {
            if (pending[before] is { } task)
                await task;
        }
        await RunAsync(node, cancellationToken);
    }

    private ValueTask RunAsync(PlannedNode node, CancellationToken cancellationToken)
    {
        var taken = Rows(node.Rows);
        var count = taken?.Length ?? rows;
        try
        {
            if (node.Condition is not null)
                Decide(node, taken, count);
            else if (node.Stages.Count > 0)
                _values[node.OutputSlots[0]] = Stages(node, taken, count);
            else if (node.Merges)
                _values[node.OutputSlots[0]] = count == 0 ? null : Merge(node, taken);
            else if (count == 0)
                return ValueTask.CompletedTask;
            else if (node.Operation is { } operation)
                StoreOutputs(node, operation.Run(Inputs(node), count));
            else
                return CallAsync(node, count, cancellationToken);
            return ValueTask.CompletedTask;
        }
        catch (Exception error)
        {
            // Store the failure as the node's result, so that running steps are awaited before it is thrown.
            return ValueTask.FromException(
                error is InvalidInputException
                    ? new InvalidInputException($"step '{node.Step}': {error.Message}", error)
                    : error
            );
        }
    }

    private async ValueTask CallAsync(
        PlannedNode node,
        int count,
        CancellationToken cancellationToken
    )
    {
        var model = node.Model!.Value;
        var inputs = Inputs(node);
        for (var i = 0; i < inputs.Length; i++)
            inputs[i] = As(inputs[i], node.ModelInputs[i], count);
        try
        {
            var response = await models.PredictAsync(
                await steps.RouteAsync(model, models, cancellationToken),
                new InferenceRequest
                {
                    Id = request.Id,
                    Inputs = inputs,
                    Outputs = node.ModelOutputs,
                    Parameters = Parameters(node.Step),
                    Memory = request.Memory,
                },
                PackedFor(node),
                cancellationToken
            );
            for (var i = 0; i < node.ModelOutputs.Count; i++)
                _values[node.OutputSlots[i]] = Output(response, node.ModelOutputs[i], count);
        }
        catch (InvalidInputException error)
        {
            throw new InvalidInputException($"step '{node.Step}': {error.Message}", error);
        }
        catch (NotFoundException error)
        {
            // The pipeline exists, so a missing step model is not a client error.
            throw new UnavailableException($"step '{node.Step}': {error.Message}", error);
        }
    }

    /// <summary>Returns the model's inputs with the columns that this step's values hold, which may be in another order than the model's.</summary>
    private IReadOnlyList<TensorSignature> PackedFor(PlannedNode node)
    {
        if (!node.ModelInputs.Any(input => input.Columns is not null))
            return node.ModelInputs;

        // The first slots hold the pipeline's own inputs.
        var own = steps.Plan.Signature.Inputs;
        return
        [
            .. node.ModelInputs.Select(
                (input, i) =>
                    own.ElementAtOrDefault(node.Inputs[i].Slot)?.Columns is { } columns
                        ? input with
                        {
                            Columns = columns,
                        }
                        : input
            ),
        ];
    }

    private InferenceParameters Parameters(string step)
    {
        var requested = request.Parameters;
        if (requested.TimeoutMicroseconds <= 0)
            return requested.SequenceId is null
                ? requested
                : requested with
                {
                    SequenceId = null,
                    SequenceStart = false,
                    SequenceEnd = false,
                };
        var left =
            requested.TimeoutMicroseconds - (long)time.GetElapsedTime(_started).TotalMicroseconds;
        return left > 0
            ? new InferenceParameters { Priority = requested.Priority, TimeoutMicroseconds = left }
            : throw new UnavailableException(
                $"step '{step}' was not started: the request's timeout of {requested.TimeoutMicroseconds} µs has expired."
            )
            {
                IsTimeout = true,
            };
    }

    private static InferenceTensor Output(InferenceResponse response, string name, int count)
    {
        foreach (var output in response.Outputs)
        {
            if (output.Name != name)
                continue;
            return output.Shape.Count > 0 && output.Shape[0] == count
                ? output
                : throw new InvalidInputException(
                    $"{response.Model}@{response.Version} returned the output '{name}' with shape [{string.Join(", ", output.Shape)}]. The first dimension must equal the number of input rows, which is {count}."
                );
        }
        throw new InvalidInputException(
            $"{response.Model}@{response.Version} has no output '{name}'. The model had this output when the pipeline was saved. Save the pipeline again, or point the model's alias back to the version that had this output."
        );
    }

    /// <summary>Renames a tensor to the model's input, and reshapes it if the element counts match.</summary>
    private static InferenceTensor As(InferenceTensor tensor, TensorSignature input, int count)
    {
        var fits = tensor.Shape.Count == input.Shape.Count;
        for (var i = 1; fits && i < input.Shape.Count; i++)
            fits = input.Shape[i] < 0 || input.Shape[i] == tensor.Shape[i];
        if (fits)
            return tensor.Name == input.Name ? tensor : tensor with { Name = input.Name };
        return tensor with
        {
            Name = input.Name,
            Shape = input.Shape.Skip(1).Any(d => d < 0)
                ? tensor.Shape
                : [count, .. input.Shape.Skip(1)],
        };
    }

    private void Decide(PlannedNode node, int[]? taken, int count)
    {
        var holds =
            count == 0
                ? []
                : node.Condition!.Evaluate(
                    new ConditionRows(count, slot => Value(Planned(node, slot), node.Rows))
                );
        var yes = holds.Count(hold => hold);
        var on = new int[yes];
        var off = new int[count - yes];
        for (int i = 0, a = 0, b = 0; i < count; i++)
        {
            if (holds[i])
                on[a++] = taken?[i] ?? i;
            else
                off[b++] = taken?[i] ?? i;
        }
        _decided[node.Decision * 2] = on;
        _decided[(node.Decision * 2) + 1] = off;
        PipelineTelemetry.Decided(node.Step, yes, count - yes);
    }

    private static PlannedValue Planned(PlannedNode node, int slot)
    {
        foreach (var input in node.Inputs)
        {
            if (input.Slot == slot)
                return input;
        }
        throw new InvalidOperationException(
            $"Internal error: pipeline step '{node.Step}' has no input for intermediate value {slot}."
        );
    }

    private InferenceTensor[] Inputs(PlannedNode node)
    {
        var inputs = new InferenceTensor[node.Inputs.Count];
        for (var i = 0; i < inputs.Length; i++)
            inputs[i] = Value(node.Inputs[i], node.Rows);
        return inputs;
    }

    /// <summary>Selects a value's entries for these rows, all of which must have one.</summary>
    private InferenceTensor Value(PlannedValue value, RowSet set)
    {
        var tensor = _values[value.Slot]!;
        if (value.Rows == set)
            return tensor;
        var wanted = Rows(set);
        if (wanted is null || wanted.Length == tensor.Shape[0])
            return tensor;
        if (Rows(value.Rows) is not { } has)
            return TensorRows.Take(tensor, wanted);
        var positions = new int[wanted.Length];
        for (int i = 0, at = 0; i < wanted.Length; i++, at++)
        {
            while (has[at] != wanted[i])
                at++;
            positions[i] = at;
        }
        return TensorRows.Take(tensor, positions);
    }

    private InferenceTensor Merge(PlannedNode node, int[]? taken)
    {
        var count = taken?.Length ?? rows;
        List<InferenceTensor> sources = [];
        var source = new int[count];
        var position = new int[count];
        Array.Fill(source, -1);
        var open = count;
        foreach (var input in node.Inputs)
        {
            if (open == 0)
                break;
            var has = Rows(input.Rows);
            if (has is { Length: 0 } || _values[input.Slot] is not { } tensor)
                continue;
            // The first alternative covers every row, so return it unchanged.
            if (open == count && (has?.Length ?? rows) == count)
                return tensor;
            var number = sources.Count;
            var before = open;
            for (int i = 0, at = 0; i < count; i++)
            {
                var row = taken?[i] ?? i;
                if (has is not null)
                {
                    while (at < has.Length && has[at] < row)
                        at++;
                    if (at == has.Length)
                        break;
                    if (has[at] != row)
                        continue;
                }
                if (source[i] >= 0)
                    continue;
                source[i] = number;
                position[i] = has is null ? row : at;
                open--;
            }
            if (open < before)
                sources.Add(tensor);
        }
        return TensorRows.Merge(sources, source, position);
    }

    private InferenceTensor Stages(PlannedNode node, int[]? taken, int count)
    {
        var stages = new long[count];
        Array.Fill(stages, 1);
        for (var stage = 1; stage < node.Stages.Count; stage++)
        {
            foreach (var row in Rows(node.Stages[stage]) ?? [])
                stages[taken is null ? row : Array.BinarySearch(taken, row)] = stage + 1;
        }
        return new InferenceTensor
        {
            Name = "stage",
            Datatype = "INT64",
            Shape = [count],
            Data = MemoryMarshal.AsBytes(stages.AsSpan()).ToArray(),
        };
    }

    private void StoreOutputs(PlannedNode node, IReadOnlyList<InferenceTensor> outputs)
    {
        for (var i = 0; i < outputs.Count; i++)
            _values[node.OutputSlots[i]] = outputs[i];
    }

    /// <summary>Returns a set's rows in ascending order, or null for all rows. Its conditions must already be evaluated.</summary>
    private int[]? Rows(RowSet set)
    {
        if (set.IsAll)
            return null;
        if (_rowSets[set.Index] is { } known)
            return known;
        var met = _decided[set.Decisions[0]]!;
        for (var i = 1; i < set.Decisions.Count; i++)
        {
            var other = _decided[set.Decisions[i]]!;
            met = Intersect(met, other);
        }
        _rowSets[set.Index] = met;
        return met;
    }

    private static int[] Intersect(int[] a, int[] b)
    {
        List<int> both = new(Math.Min(a.Length, b.Length));
        for (int i = 0, j = 0; i < a.Length && j < b.Length; )
        {
            if (a[i] == b[j])
                both.Add(a[i]);
            if (a[i] <= b[j])
                i++;
            else
                j++;
        }
        return [.. both];
    }

    private InferenceTensor[] CollectOutputs()
    {
        var signature = steps.Plan.Signature.Outputs;
        var requested = request.Outputs ?? [];
        var result = new InferenceTensor[requested.Count > 0 ? requested.Count : signature.Count];
        for (var i = 0; i < result.Length; i++)
        {
            var index = i;
            for (var j = 0; requested.Count > 0 && j < signature.Count; j++)
            {
                if (signature[j].Name == requested[i])
                    index = j;
            }
            var tensor = _values[steps.Plan.Outputs[index].Slot]!;
            result[i] =
                tensor.Name == signature[index].Name
                    ? tensor
                    : tensor with
                    {
                        Name = signature[index].Name,
                    };
        }
        return result;
    }
}
