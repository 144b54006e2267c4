using System.Globalization;
using Google.Protobuf;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Serving.Grpc.Protocol;

namespace OrleansMl.Gateway.Serving.Grpc;

/// <summary>Converts an inference response to a gRPC message. Raw contents share the response's memory, which is released after sending.</summary>
internal static class ModelInferWriter
{
    public static ModelInferResponse Write(
        InferenceResponse response,
        ModelInferRequest request,
        bool isRaw
    )
    {
        var message = new ModelInferResponse
        {
            ModelName = response.Model,
            ModelVersion = response.Version.ToString(CultureInfo.InvariantCulture),
            Id = request.Id,
        };
        if (response.IsCached)
            message.Parameters["cached"] = new InferParameter { BoolParam = true };
        if (response.PredictionId is { } id)
            message.Parameters["prediction_id"] = new InferParameter
            {
                StringParam = id.ToString(),
            };
        if (response.IsUnstored)
            message.Parameters["prediction_stored"] = new InferParameter { BoolParam = false };
        if (response.FeatureSnapshot is { } snapshot)
            message.Parameters["feature_snapshot"] = new InferParameter { Int64Param = snapshot };
        foreach (var tensor in response.Outputs)
        {
            var output = new ModelInferResponse.Types.InferOutputTensor
            {
                Name = tensor.Name,
                Datatype = tensor.Datatype,
            };
            output.Shape.AddRange(tensor.Shape);
            message.Outputs.Add(output);
            if (isRaw)
                message.RawOutputContents.Add(UnsafeByteOperations.UnsafeWrap(tensor.Data));
            else
                output.Contents = TypedContents.Write(tensor);
        }
        return message;
    }
}
