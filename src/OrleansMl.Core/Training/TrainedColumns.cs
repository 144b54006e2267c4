using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Training;

/// <summary>Recovers column names from the training configuration of versions whose signatures predate column metadata.</summary>
public static class TrainedColumns
{
    /// <summary>Returns the version's signature with column names added where they differ from the tensor names.</summary>
    public static ModelSignature SignatureOf(ModelVersionSnapshot version)
    {
        ArgumentNullException.ThrowIfNull(version);
        var signature = version.Signature;
        if (
            signature.Inputs.Any(input => input.Kind is not null)
            || TrainedVersion.Of(version).Config is not { } config
        )
            return signature;
        var columns = config
            .Inputs.Select(input => (input.Name, input.Column))
            .Concat(config.Outputs.Select(output => (output.Name, output.Column)))
            .Where(feature => feature.Name != feature.Column)
            .DistinctBy(feature => feature.Name)
            .ToDictionary(feature => feature.Name, feature => feature.Column);
        return columns.Count == 0
            ? signature
            : signature with
            {
                Inputs = [.. signature.Inputs.Select(Known)],
                Outputs = [.. signature.Outputs.Select(Known)],
            };

        TensorSignature Known(TensorSignature tensor) =>
            tensor with
            {
                Column = tensor.Column ?? columns.GetValueOrDefault(tensor.Name),
            };
    }
}
